<!-- Made by tests/examples/look of sha256 8cdad37cf899659159cb0aa3d92fa9d79799376ca65c148b07e34bb89a6b46c4 -->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="3" num_updates="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true" />
        <nvpair id="cib-bootstrap-options-stonith-timeout" name="stonith-timeout" value="900s" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1" />
      <node id="2" uname="n2" />
      <node id="3" uname="n3" />
    </nodes>
    <resources>
      <primitive id="fence-azure" class="stonith" type="fence_azure_arm">
        <instance_attributes id="fence-azure-instance_attributes">
          <nvpair id="fence-azure-instance_attributes-msi" name="msi" value="true" />
          <nvpair id="fence-azure-instance_attributes-pcmk_host_map" name="pcmk_host_map" value="n1:vm1;n2:vm2;n3:vm3" />
          <nvpair id="fence-azure-instance_attributes-resourceGroup" name="resourceGroup" value="database" />
          <nvpair id="fence-azure-instance_attributes-subscriptionId" name="subscriptionId" value="00000000-0000-0000-0000-000000000000" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="300s" timeout="60s" id="fence-azure-monitor-interval-300s" />
          <op name="start" timeout="60s" interval="0s" id="fence-azure-start-interval-0s" />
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
