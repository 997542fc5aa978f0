<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" admin_epoch="1303" epoch="23" num_updates="7" cib-last-written="Sun Jan  3 03:25:47 2027" update-origin="n1" update-client="crm_resource" update-user="root" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cluster">
        <nvpair id="cluster-cluster-infrastructure" name="cluster-infrastructure" value="corosync" />
        <nvpair id="cluster-cluster-name" name="cluster-name" value="vouch-lab" />
        <nvpair id="cluster-stonith-enabled" name="stonith-enabled" value="true" />
        <nvpair id="cluster-stonith-action" name="stonith-action" value="off" />
        <nvpair id="cluster-no-quorum-policy" name="no-quorum-policy" value="stop" />
        <nvpair id="cluster-dc-deadtime" name="dc-deadtime" value="1s" />
        <nvpair id="cluster-load-threshold" name="load-threshold" value="1000%" />
      </cluster_property_set>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false" />
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94" />
      </cluster_property_set>
      <cluster_property_set id="vouch-pgsql-grant-1">
        <nvpair id="vouch-pgsql-grant-1-record" name="vouch-pgsql-grant-1" value="{&quot;epoch&quot;:1,&quot;holder&quot;:&quot;n1&quot;,&quot;incarnation&quot;:&quot;53ba280fb3abcb42&quot;,&quot;request&quot;:&quot;adoption&quot;,&quot;outcome&quot;:&quot;done&quot;,&quot;method&quot;:&quot;any&quot;,&quot;k&quot;:1,&quot;members&quot;:[&quot;n2&quot;,&quot;n3&quot;],&quot;history&quot;:8376602512807724,&quot;history_epoch&quot;:1,&quot;history_system_id&quot;:7726417368055283740,&quot;history_timeline&quot;:1,&quot;history_lsn&quot;:24618888}" />
      </cluster_property_set>
      <cluster_property_set id="vouch-generation">
        <nvpair id="vouch-generation-record" name="vouch-generation" value="1303" />
      </cluster_property_set>
      <cluster_property_set id="vouch-pgsql-grant-2">
        <nvpair id="vouch-pgsql-grant-2-record" name="vouch-pgsql-grant-2" value="{&quot;epoch&quot;:2,&quot;holder&quot;:&quot;n1&quot;,&quot;incarnation&quot;:&quot;53ba280fb3abcb42&quot;,&quot;request&quot;:&quot;96e188985d52ee52&quot;,&quot;outcome&quot;:&quot;done&quot;,&quot;method&quot;:&quot;any&quot;,&quot;k&quot;:1,&quot;members&quot;:[&quot;n2&quot;,&quot;n3&quot;],&quot;history&quot;:8376602512807724,&quot;history_epoch&quot;:1,&quot;history_system_id&quot;:7726417368055283740,&quot;history_timeline&quot;:1,&quot;history_lsn&quot;:24618888}" />
      </cluster_property_set>
      <cluster_property_set id="vouch-pgsql-run">
        <nvpair id="vouch-pgsql-run-record" name="vouch-pgsql-run" value="4:1798946743003688" />
      </cluster_property_set>
      <cluster_property_set id="vouch-pgsql-seal">
        <nvpair id="vouch-pgsql-seal-record" name="vouch-pgsql-seal" value="{&quot;node&quot;:&quot;n2&quot;,&quot;epoch&quot;:3,&quot;incarnation&quot;:&quot;31b2cd37330a4c58&quot;,&quot;timeline&quot;:3,&quot;lsn&quot;:67188272,&quot;crc&quot;:3302169479,&quot;history&quot;:8376602512807724,&quot;unbroken&quot;:&quot;yes&quot;}" />
      </cluster_property_set>
      <cluster_property_set id="vouch-pgsql-grant-3">
        <nvpair id="vouch-pgsql-grant-3-record" name="vouch-pgsql-grant-3" value="{&quot;epoch&quot;:3,&quot;holder&quot;:&quot;n2&quot;,&quot;incarnation&quot;:&quot;31b2cd37330a4c58&quot;,&quot;request&quot;:&quot;0ec8db015e393b7a&quot;,&quot;outcome&quot;:&quot;done&quot;,&quot;method&quot;:&quot;any&quot;,&quot;k&quot;:1,&quot;members&quot;:[&quot;n3&quot;,&quot;n1&quot;],&quot;history&quot;:8376602512807724,&quot;history_epoch&quot;:1,&quot;history_system_id&quot;:7726417368055283740,&quot;history_timeline&quot;:1,&quot;history_lsn&quot;:24618888}" />
      </cluster_property_set>
      <cluster_property_set id="vouch-pgsql-grant-4">
        <nvpair id="vouch-pgsql-grant-4-record" name="vouch-pgsql-grant-4" value="{&quot;epoch&quot;:4,&quot;holder&quot;:&quot;n1&quot;,&quot;incarnation&quot;:&quot;53ba280fb3abcb42&quot;,&quot;request&quot;:&quot;d16b4799eaa1b0a6&quot;,&quot;outcome&quot;:&quot;done&quot;,&quot;method&quot;:&quot;any&quot;,&quot;k&quot;:1,&quot;members&quot;:[&quot;n2&quot;,&quot;n3&quot;],&quot;history&quot;:8376602512807724,&quot;history_epoch&quot;:1,&quot;history_system_id&quot;:7726417368055283740,&quot;history_timeline&quot;:1,&quot;history_lsn&quot;:24618888}" />
      </cluster_property_set>
      <cluster_property_set id="vouch-pgsql-word-authorize-n3">
        <nvpair id="vouch-pgsql-word-authorize-n3-record" name="vouch-pgsql-word-authorize-n3" value="{&quot;word&quot;:&quot;authorize&quot;,&quot;cluster&quot;:&quot;pgsql&quot;,&quot;node&quot;:&quot;n3&quot;,&quot;epoch&quot;:5,&quot;ring_leader&quot;:0,&quot;ring_seq&quot;:0,&quot;id&quot;:&quot;a429f09d612501c9&quot;,&quot;operator&quot;:&quot;root&quot;,&quot;uid&quot;:0,&quot;said&quot;:&quot;2027-01-03T03:25:48Z&quot;,&quot;reason&quot;:&quot;the window of Sunday&quot;}" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1" />
      <node id="2" uname="n2" />
      <node id="3" uname="n3" />
    </nodes>
    </configuration>
  </cib>
