<!-- Made by tests/examples/look of sha256 0b4b1e344f7190f92c44939f3158b415268d68633a25b202c3101e1fc0057143 -->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="10" num_updates="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="stop" />
        <nvpair id="cib-bootstrap-options-priority-fencing-del" name="priority-fencing-delay" value="15s" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1" />
      <node id="2" uname="n2" />
    </nodes>
    <resources>
      <primitive id="fence-n1" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-n1-instance_attributes">
          <nvpair id="fence-n1-instance_attributes-ip" name="ip" value="10.0.1.1" />
          <nvpair id="fence-n1-instance_attributes-lanplus" name="lanplus" value="1" />
          <nvpair id="fence-n1-instance_attributes-password_script" name="password_script" value="/etc/vouch/ipmi-password" />
          <nvpair id="fence-n1-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="n1" />
          <nvpair id="fence-n1-instance_attributes-username" name="username" value="fence" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="20s" id="fence-n1-monitor-interval-60s" />
        </operations>
      </primitive>
      <primitive id="fence-n2" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-n2-instance_attributes">
          <nvpair id="fence-n2-instance_attributes-ip" name="ip" value="10.0.1.2" />
          <nvpair id="fence-n2-instance_attributes-lanplus" name="lanplus" value="1" />
          <nvpair id="fence-n2-instance_attributes-password_script" name="password_script" value="/etc/vouch/ipmi-password" />
          <nvpair id="fence-n2-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="n2" />
          <nvpair id="fence-n2-instance_attributes-username" name="username" value="fence" />
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="20s" id="fence-n2-monitor-interval-60s" />
        </operations>
      </primitive>
      <clone id="pgsql-clone">
        <primitive id="pgsql" class="ocf" type="postgresql" provider="vouch">
          <instance_attributes id="pgsql-instance_attributes">
            <nvpair id="pgsql-instance_attributes-members" name="members" value="n1=10.0.0.1 n2=10.0.0.2" />
            <nvpair id="pgsql-instance_attributes-passfile" name="passfile" value="/etc/vouch/passfile" />
            <nvpair id="pgsql-instance_attributes-pgdata" name="pgdata" value="/var/lib/postgresql/15/main" />
            <nvpair id="pgsql-instance_attributes-sslmode" name="sslmode" value="require" />
          </instance_attributes>
          <meta_attributes id="pgsql-meta_attributes">
            <nvpair id="pgsql-meta_attributes-priority" name="priority" value="10" />
          </meta_attributes>
          <operations>
            <op name="demote" timeout="90s" interval="0s" id="pgsql-demote-interval-0s" />
            <op name="monitor" interval="10s" timeout="20s" role="Promoted" id="pgsql-monitor-interval-10s" />
            <op name="monitor" interval="11s" timeout="20s" role="Unpromoted" id="pgsql-monitor-interval-11s" />
            <op name="notify" timeout="60s" interval="0s" id="pgsql-notify-interval-0s" />
            <op name="promote" timeout="30s" on-fail="block" interval="0s" id="pgsql-promote-interval-0s" />
            <op name="reload-agent" interval="0s" timeout="20s" id="pgsql-reload-agent-interval-0s" />
            <op name="start" timeout="60s" interval="0s" id="pgsql-start-interval-0s" />
            <op name="stop" timeout="60s" interval="0s" id="pgsql-stop-interval-0s" />
          </operations>
        </primitive>
        <meta_attributes id="pgsql-clone-meta_attributes">
          <nvpair id="pgsql-clone-meta_attributes-interleave" name="interleave" value="true" />
          <nvpair id="pgsql-clone-meta_attributes-notify" name="notify" value="true" />
          <nvpair id="pgsql-clone-meta_attributes-promotable" name="promotable" value="true" />
          <nvpair id="pgsql-clone-meta_attributes-promoted-max" name="promoted-max" value="1" />
        </meta_attributes>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="location-fence-n1-n1--INFINITY" rsc="fence-n1" node="n1" score="-INFINITY" />
      <rsc_location id="location-fence-n2-n2--INFINITY" rsc="fence-n2" node="n2" score="-INFINITY" />
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc_defaults-meta_attributes">
        <nvpair id="rsc_defaults-meta_attributes-resource-stickiness" name="resource-stickiness" value="1" />
      </meta_attributes>
    </rsc_defaults>
    <alerts>
      <alert id="vouch-alert" path="/usr/libexec/vouch/vouch-alert">
        <recipient id="vouch-alert-recipient" value="pgsql" />
      </alert>
    </alerts>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member" />
  </status>
</cib>
