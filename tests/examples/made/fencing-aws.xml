<!-- Made by tests/examples/look of sha256 9ce4a4fa23255647170566eb633f2f4f28b4c839d1929eb9feaa65e0cec1a5a9 -->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="3" num_updates="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true" />
        <nvpair id="cib-bootstrap-options-stonith-timeout" name="stonith-timeout" value="600s" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1" />
      <node id="2" uname="n2" />
      <node id="3" uname="n3" />
    </nodes>
    <resources>
      <primitive id="fence-aws" class="stonith" type="fence_aws">
        <instance_attributes id="fence-aws-instance_attributes">
          <nvpair id="fence-aws-instance_attributes-pcmk_host_map" name="pcmk_host_map" value="n1:i-0aaaaaaaaaaaaaaa1;n2:i-0aaaaaaaaaaaaaaa2;n3:i-0aaaaaaaaaaaaaaa3" />
          <nvpair id="fence-aws-instance_attributes-region" name="region" value="eu-central-1" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="300s" timeout="60s" id="fence-aws-monitor-interval-300s" />
          <op name="start" timeout="60s" interval="0s" id="fence-aws-start-interval-0s" />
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
