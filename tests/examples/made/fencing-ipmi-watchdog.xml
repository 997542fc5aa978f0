<!-- Made by tests/examples/look of sha256 3e7a4bda407829b7174f8d3ce4c8adac085f417964f9ea0d0de73f189e765108 -->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="16" num_updates="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true" />
        <nvpair id="cib-bootstrap-options-stonith-timeout" name="stonith-timeout" value="25s" />
        <nvpair id="cib-bootstrap-options-stonith-watchdog-timeout" name="stonith-watchdog-timeout" value="10s" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1" />
      <node id="2" uname="n2" />
      <node id="3" uname="n3" />
    </nodes>
    <resources>
      <primitive id="watchdog" class="stonith" type="fence_watchdog">
        <operations>
          <op name="monitor" interval="60s" id="watchdog-monitor-interval-60s" />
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
      <primitive id="fence-n3" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-n3-instance_attributes">
          <nvpair id="fence-n3-instance_attributes-disable_timeout" name="disable_timeout" value="false" />
          <nvpair id="fence-n3-instance_attributes-ip" name="ip" value="10.0.1.3" />
          <nvpair id="fence-n3-instance_attributes-lanplus" name="lanplus" value="1" />
          <nvpair id="fence-n3-instance_attributes-password_script" name="password_script" value="/etc/vouch/ipmi-password" />
          <nvpair id="fence-n3-instance_attributes-pcmk_action_limit" name="pcmk_action_limit" value="2" />
          <nvpair id="fence-n3-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="n3" />
          <nvpair id="fence-n3-instance_attributes-pcmk_off_retries" name="pcmk_off_retries" value="1" />
          <nvpair id="fence-n3-instance_attributes-pcmk_reboot_retries" name="pcmk_reboot_retries" value="1" />
          <nvpair id="fence-n3-instance_attributes-power_timeout" name="power_timeout" value="10" />
          <nvpair id="fence-n3-instance_attributes-username" name="username" value="fence" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="10s" on-fail="ignore" id="fence-n3-monitor-interval-60s" />
          <op name="start" timeout="10s" on-fail="ignore" interval="0s" id="fence-n3-start-interval-0s" />
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="location-fence-n1-n1--INFINITY" rsc="fence-n1" node="n1" score="-INFINITY" />
      <rsc_location id="location-fence-n2-n2--INFINITY" rsc="fence-n2" node="n2" score="-INFINITY" />
      <rsc_location id="location-fence-n3-n3--INFINITY" rsc="fence-n3" node="n3" score="-INFINITY" />
    </constraints>
    <fencing-topology>
      <fencing-level index="1" devices="fence-n1" target="n1" id="fl-n1-1" />
      <fencing-level index="2" devices="watchdog" target="n1" id="fl-n1-2" />
      <fencing-level index="1" devices="fence-n2" target="n2" id="fl-n2-1" />
      <fencing-level index="2" devices="watchdog" target="n2" id="fl-n2-2" />
      <fencing-level index="1" devices="fence-n3" target="n3" id="fl-n3-1" />
      <fencing-level index="2" devices="watchdog" target="n3" id="fl-n3-2" />
    </fencing-topology>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member" />
  </status>
</cib>
