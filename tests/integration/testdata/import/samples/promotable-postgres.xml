<cib validate-with="pacemaker-3.9">
  <configuration>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes>
    <resources>
      <primitive id="writer" class="ocf" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="writer-a"><nvpair id="writer-ip" name="ip" value="192.0.2.52"/></instance_attributes>
      </primitive>
      <clone id="shop-clone">
        <primitive id="shop" class="ocf" provider="heartbeat" type="pgsqlms">
          <instance_attributes id="shop-a">
            <nvpair id="shop-data" name="pgdata" value="/etc/postgresql/15/main"/>
            <nvpair id="shop-lag" name="maxlag" value="1000000"/>
          </instance_attributes>
        </primitive>
        <meta_attributes id="shop-m"><nvpair id="shop-p" name="promotable" value="true"/></meta_attributes>
      </clone>
      <primitive id="reports" class="systemd" type="reports"/>
    </resources>
    <constraints>
      <rsc_colocation id="with-primary" rsc="writer" with-rsc="shop-clone" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_colocation id="with-any-copy" rsc="reports" with-rsc="shop-clone" score="INFINITY"/>
      <rsc_order id="up" first="shop-clone" first-action="promote" then="writer"/>
      <rsc_location id="home" rsc="shop-clone" role="Promoted" node="n2" score="50"/>
      <rsc_location id="only-votes" rsc="shop-clone" node="n3" score="-INFINITY"/>
    </constraints>
  </configuration>
</cib>
