<!-- Made by tests/examples/look of sha256 1c1750c8febfdf0aa76627caaf35bca04298ae008f07d07cac83216171f4667b -->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="3" num_updates="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true" />
        <nvpair id="cib-bootstrap-options-stonith-timeout" name="stonith-timeout" value="300s" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1" />
      <node id="2" uname="n2" />
      <node id="3" uname="n3" />
    </nodes>
    <resources>
      <primitive id="fence-google-cloud" class="stonith" type="fence_gce">
        <instance_attributes id="fence-google-cloud-instance_attributes">
          <nvpair id="fence-google-cloud-instance_attributes-method" name="method" value="onoff" />
          <nvpair id="fence-google-cloud-instance_attributes-pcmk_host_map" name="pcmk_host_map" value="n1:instance1;n2:instance2;n3:instance3" />
          <nvpair id="fence-google-cloud-instance_attributes-project" name="project" value="database" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="300s" timeout="60s" id="fence-google-cloud-monitor-interval-300s" />
          <op name="start" timeout="60s" interval="0s" id="fence-google-cloud-start-interval-0s" />
        </operations>
      </primitive>
    </resources>
    <constraints />
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member" />
  </status>
</cib>
