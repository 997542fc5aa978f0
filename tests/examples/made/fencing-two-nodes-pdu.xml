<!-- Made by tests/examples/look of sha256 82ecc1d3675e20e23b5e130eecce9b4ca9ca2c045074389159831934cf415521 -->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="13" num_updates="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true" />
        <nvpair id="cib-bootstrap-options-stonith-timeout" name="stonith-timeout" value="25s" />
        <nvpair id="cib-bootstrap-options-priority-fencing-del" name="priority-fencing-delay" value="15s" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1" />
      <node id="2" uname="n2" />
    </nodes>
    <resources>
      <primitive id="pdu-a" class="stonith" type="fence_apc_snmp">
        <instance_attributes id="pdu-a-instance_attributes">
          <nvpair id="pdu-a-instance_attributes-ip" name="ip" value="10.0.1.11" />
          <nvpair id="pdu-a-instance_attributes-password_script" name="password_script" value="/etc/vouch/pdu-password" />
          <nvpair id="pdu-a-instance_attributes-pcmk_host_map" name="pcmk_host_map" value="n1:1;n2:2" />
          <nvpair id="pdu-a-instance_attributes-snmp_auth_prot" name="snmp_auth_prot" value="SHA" />
          <nvpair id="pdu-a-instance_attributes-snmp_sec_level" name="snmp_sec_level" value="authNoPriv" />
          <nvpair id="pdu-a-instance_attributes-snmp_version" name="snmp_version" value="3" />
          <nvpair id="pdu-a-instance_attributes-username" name="username" value="fence" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="10s" on-fail="ignore" id="pdu-a-monitor-interval-60s" />
          <op name="start" timeout="10s" on-fail="ignore" interval="0s" id="pdu-a-start-interval-0s" />
        </operations>
      </primitive>
      <primitive id="pdu-b" class="stonith" type="fence_apc_snmp">
        <instance_attributes id="pdu-b-instance_attributes">
          <nvpair id="pdu-b-instance_attributes-ip" name="ip" value="10.0.1.12" />
          <nvpair id="pdu-b-instance_attributes-password_script" name="password_script" value="/etc/vouch/pdu-password" />
          <nvpair id="pdu-b-instance_attributes-pcmk_host_map" name="pcmk_host_map" value="n1:1;n2:2" />
          <nvpair id="pdu-b-instance_attributes-snmp_auth_prot" name="snmp_auth_prot" value="SHA" />
          <nvpair id="pdu-b-instance_attributes-snmp_sec_level" name="snmp_sec_level" value="authNoPriv" />
          <nvpair id="pdu-b-instance_attributes-snmp_version" name="snmp_version" value="3" />
          <nvpair id="pdu-b-instance_attributes-username" name="username" value="fence" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="10s" on-fail="ignore" id="pdu-b-monitor-interval-60s" />
          <op name="start" timeout="10s" on-fail="ignore" interval="0s" id="pdu-b-start-interval-0s" />
        </operations>
      </primitive>
      <primitive id="fence-n1" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-n1-instance_attributes">
          <nvpair id="fence-n1-instance_attributes-disable_timeout" name="disable_timeout" value="false" />
          <nvpair id="fence-n1-instance_attributes-ip" name="ip" value="10.0.1.1" />
          <nvpair id="fence-n1-instance_attributes-lanplus" name="lanplus" value="1" />
          <nvpair id="fence-n1-instance_attributes-password_script" name="password_script" value="/etc/vouch/ipmi-password" />
          <nvpair id="fence-n1-instance_attributes-pcmk_action_limit" name="pcmk_action_limit" value="2" />
          <nvpair id="fence-n1-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="n1" />
          <nvpair id="fence-n1-instance_attributes-pcmk_off_retries" name="pcmk_off_retries" value="1" />
          <nvpair id="fence-n1-instance_attributes-pcmk_reboot_retries" name="pcmk_reboot_retries" value="1" />
          <nvpair id="fence-n1-instance_attributes-power_timeout" name="power_timeout" value="10" />
          <nvpair id="fence-n1-instance_attributes-username" name="username" value="fence" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="10s" on-fail="ignore" id="fence-n1-monitor-interval-60s" />
          <op name="start" timeout="10s" on-fail="ignore" interval="0s" id="fence-n1-start-interval-0s" />
        </operations>
      </primitive>
      <primitive id="fence-n2" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-n2-instance_attributes">
          <nvpair id="fence-n2-instance_attributes-disable_timeout" name="disable_timeout" value="false" />
          <nvpair id="fence-n2-instance_attributes-ip" name="ip" value="10.0.1.2" />
          <nvpair id="fence-n2-instance_attributes-lanplus" name="lanplus" value="1" />
          <nvpair id="fence-n2-instance_attributes-password_script" name="password_script" value="/etc/vouch/ipmi-password" />
          <nvpair id="fence-n2-instance_attributes-pcmk_action_limit" name="pcmk_action_limit" value="2" />
          <nvpair id="fence-n2-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="n2" />
          <nvpair id="fence-n2-instance_attributes-pcmk_off_retries" name="pcmk_off_retries" value="1" />
          <nvpair id="fence-n2-instance_attributes-pcmk_reboot_retries" name="pcmk_reboot_retries" value="1" />
          <nvpair id="fence-n2-instance_attributes-power_timeout" name="power_timeout" value="10" />
          <nvpair id="fence-n2-instance_attributes-username" name="username" value="fence" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="10s" on-fail="ignore" id="fence-n2-monitor-interval-60s" />
          <op name="start" timeout="10s" on-fail="ignore" interval="0s" id="fence-n2-start-interval-0s" />
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="location-fence-n1-n1--INFINITY" rsc="fence-n1" node="n1" score="-INFINITY" />
      <rsc_location id="location-fence-n2-n2--INFINITY" rsc="fence-n2" node="n2" score="-INFINITY" />
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc_defaults-meta_attributes">
        <nvpair id="rsc_defaults-meta_attributes-priority" name="priority" value="1" />
      </meta_attributes>
    </rsc_defaults>
    <fencing-topology>
      <fencing-level index="1" devices="fence-n1" target="n1" id="fl-n1-1" />
      <fencing-level index="2" devices="pdu-a,pdu-b" target="n1" id="fl-n1-2" />
      <fencing-level index="1" devices="fence-n2" target="n2" id="fl-n2-1" />
      <fencing-level index="2" devices="pdu-a,pdu-b" target="n2" id="fl-n2-2" />
    </fencing-topology>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member" />
  </status>
</cib>
