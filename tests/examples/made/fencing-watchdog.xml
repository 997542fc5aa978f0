<!-- Made by tests/examples/look of sha256 db6b2f36d76d197dcc74bbacba72920794794de143d1e1530b08a925b3f581ea -->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="4" num_updates="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true" />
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
    </resources>
    <constraints />
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member" />
  </status>
</cib>
