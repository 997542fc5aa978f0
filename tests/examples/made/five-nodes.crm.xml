<!-- Made by tests/examples/look of sha256 7346e95fa5a62c40bcb7fe67c85e22db9a0dc8b67481b2d8867f91d1b86c3d33 -->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="2" num_updates="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair name="no-quorum-policy" value="stop" id="cib-bootstrap-options-no-quorum-policy" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1" />
      <node id="2" uname="n2" />
      <node id="3" uname="n3" />
      <node id="4" uname="n4" />
      <node id="5" uname="n5" />
    </nodes>
    <resources>
      <primitive id="fence-n1" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-n1-instance_attributes">
          <nvpair name="pcmk_host_list" value="n1" id="fence-n1-instance_attributes-pcmk_host_list" />
          <nvpair name="ip" value="10.0.1.1" id="fence-n1-instance_attributes-ip" />
          <nvpair name="username" value="fence" id="fence-n1-instance_attributes-username" />
          <nvpair name="password_script" value="/etc/vouch/ipmi-password" id="fence-n1-instance_attributes-password_script" />
          <nvpair name="lanplus" value="1" id="fence-n1-instance_attributes-lanplus" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="20s" id="fence-n1-monitor-60s" />
        </operations>
      </primitive>
      <primitive id="fence-n2" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-n2-instance_attributes">
          <nvpair name="pcmk_host_list" value="n2" id="fence-n2-instance_attributes-pcmk_host_list" />
          <nvpair name="ip" value="10.0.1.2" id="fence-n2-instance_attributes-ip" />
          <nvpair name="username" value="fence" id="fence-n2-instance_attributes-username" />
          <nvpair name="password_script" value="/etc/vouch/ipmi-password" id="fence-n2-instance_attributes-password_script" />
          <nvpair name="lanplus" value="1" id="fence-n2-instance_attributes-lanplus" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="20s" id="fence-n2-monitor-60s" />
        </operations>
      </primitive>
      <primitive id="fence-n3" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-n3-instance_attributes">
          <nvpair name="pcmk_host_list" value="n3" id="fence-n3-instance_attributes-pcmk_host_list" />
          <nvpair name="ip" value="10.0.1.3" id="fence-n3-instance_attributes-ip" />
          <nvpair name="username" value="fence" id="fence-n3-instance_attributes-username" />
          <nvpair name="password_script" value="/etc/vouch/ipmi-password" id="fence-n3-instance_attributes-password_script" />
          <nvpair name="lanplus" value="1" id="fence-n3-instance_attributes-lanplus" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="20s" id="fence-n3-monitor-60s" />
        </operations>
      </primitive>
      <primitive id="fence-n4" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-n4-instance_attributes">
          <nvpair name="pcmk_host_list" value="n4" id="fence-n4-instance_attributes-pcmk_host_list" />
          <nvpair name="ip" value="10.0.1.4" id="fence-n4-instance_attributes-ip" />
          <nvpair name="username" value="fence" id="fence-n4-instance_attributes-username" />
          <nvpair name="password_script" value="/etc/vouch/ipmi-password" id="fence-n4-instance_attributes-password_script" />
          <nvpair name="lanplus" value="1" id="fence-n4-instance_attributes-lanplus" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="20s" id="fence-n4-monitor-60s" />
        </operations>
      </primitive>
      <primitive id="fence-n5" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-n5-instance_attributes">
          <nvpair name="pcmk_host_list" value="n5" id="fence-n5-instance_attributes-pcmk_host_list" />
          <nvpair name="ip" value="10.0.1.5" id="fence-n5-instance_attributes-ip" />
          <nvpair name="username" value="fence" id="fence-n5-instance_attributes-username" />
          <nvpair name="password_script" value="/etc/vouch/ipmi-password" id="fence-n5-instance_attributes-password_script" />
          <nvpair name="lanplus" value="1" id="fence-n5-instance_attributes-lanplus" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="20s" id="fence-n5-monitor-60s" />
        </operations>
      </primitive>
      <clone id="pgsql-clone">
        <meta_attributes id="pgsql-clone-meta_attributes">
          <nvpair name="promotable" value="true" id="pgsql-clone-meta_attributes-promotable" />
          <nvpair name="promoted-max" value="1" id="pgsql-clone-meta_attributes-promoted-max" />
          <nvpair name="notify" value="true" id="pgsql-clone-meta_attributes-notify" />
          <nvpair name="interleave" value="true" id="pgsql-clone-meta_attributes-interleave" />
        </meta_attributes>
        <primitive id="pgsql" class="ocf" provider="vouch" type="postgresql">
          <instance_attributes id="pgsql-instance_attributes">
            <nvpair name="pgdata" value="/var/lib/postgresql/15/main" id="pgsql-instance_attributes-pgdata" />
            <nvpair name="members" value="n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3 n4=10.0.0.4 n5=10.0.0.5" id="pgsql-instance_attributes-members" />
            <nvpair name="passfile" value="/etc/vouch/passfile" id="pgsql-instance_attributes-passfile" />
            <nvpair name="sslmode" value="require" id="pgsql-instance_attributes-sslmode" />
          </instance_attributes>
          <operations>
            <op name="start" interval="0s" timeout="60s" id="pgsql-start-0s" />
            <op name="stop" interval="0s" timeout="60s" id="pgsql-stop-0s" />
            <op name="promote" interval="0s" timeout="30s" on-fail="block" id="pgsql-promote-0s" />
            <op name="demote" interval="0s" timeout="90s" id="pgsql-demote-0s" />
            <op name="notify" interval="0s" timeout="60s" id="pgsql-notify-0s" />
            <op name="monitor" interval="10s" timeout="20s" role="Promoted" id="pgsql-monitor-10s" />
            <op name="monitor" interval="11s" timeout="20s" role="Unpromoted" id="pgsql-monitor-11s" />
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="fence-n1-elsewhere" rsc="fence-n1" score="-INFINITY" node="n1" />
      <rsc_location id="fence-n2-elsewhere" rsc="fence-n2" score="-INFINITY" node="n2" />
      <rsc_location id="fence-n3-elsewhere" rsc="fence-n3" score="-INFINITY" node="n3" />
      <rsc_location id="fence-n4-elsewhere" rsc="fence-n4" score="-INFINITY" node="n4" />
      <rsc_location id="fence-n5-elsewhere" rsc="fence-n5" score="-INFINITY" node="n5" />
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-defaults">
        <nvpair name="resource-stickiness" value="1" id="rsc-defaults-resource-stickiness" />
      </meta_attributes>
    </rsc_defaults>
    <alerts>
      <alert id="vouch-alert" path="/usr/libexec/vouch/vouch-alert">
        <select>
          <select_fencing />
          <select_nodes />
        </select>
        <recipient id="vouch-alert-recipient-1" value="pgsql" />
      </alert>
    </alerts>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="4" uname="n4" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="5" uname="n5" in_ccm="true" crmd="online" join="member" expected="member" />
  </status>
</cib>
