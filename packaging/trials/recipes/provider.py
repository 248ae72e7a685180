#!/usr/bin/env python3
"""provider.py NET: stands in for clouds, hypervisors and management boards, as far as the agents of the manual ask.

It runs on the router of the hosts NET.11 to NET.13. To assign an address is to change a route here, and to switch a
machine off is to ask the power strip at NET.2. Only the first host can be switched off.
"""
import base64
import http.server
import json
import re
import ssl
import subprocess
import sys
import threading
import urllib.parse
import urllib.request

NET = sys.argv[1]
HOSTS = (1, 2, 3)
INSTANCES = {1: "i-0123456789abcdef0", 2: "i-2", 3: "i-3"}
ZONE = "europe-west3-a"
HETZNER_IP = "203.0.113.50"
owners = {}
switched_off = set()
routes = []


def route(method, path):
    def add(answer):
        routes.append((method, re.compile(path), answer))
        return answer
    return add


def assign(address, host):
    subprocess.run(["ip", "route", "replace", address, "via", f"{NET}.1{host}"], check=True)
    owners[address] = host


def unassign(address, host):
    if owners.get(address) == host:
        subprocess.run(["ip", "route", "delete", address], check=True)
        del owners[address]


def addresses_of(host):
    return [address for address, owner in owners.items() if owner == host]


@route("POST", "/power/off")
def switch_off(_request=None):
    urllib.request.urlopen(f"http://{NET}.2:8080/1", timeout=30).close()
    switched_off.add(1)
    return {}


def power(on, off, host=1):
    return off if host in switched_off else on


@route("GET", "/power")
def power_state(_request):
    return power("running", "shut off")


# AWS

route("PUT", "/latest/api/token")(lambda _request: "token")


@route("GET", "/latest/meta-data/(.*)")
def aws_metadata(request, key):
    if key.endswith("/interface-id"):
        return f"eni-{request.host}"
    return {
        "instance-id": INSTANCES[request.host],
        "mac": f"02:00:00:00:00:0{request.host}",
        "iam/security-credentials/": "role",
        "iam/security-credentials/role": {
            "Code": "Success", "AccessKeyId": "trial", "SecretAccessKey": "trial", "Token": "trial",
            "Expiration": "2999-01-01T00:00:00Z"},
    }.get(key)


def items(texts):
    return "".join(f"<item>{text}</item>" for text in texts)


@route("POST", "/")
def ec2(request):
    form = dict(urllib.parse.parse_qsl(request.body))
    action, answer = form["Action"], ""
    interface = int(form.get("NetworkInterfaceId", "eni-0")[4:])
    if action == "AssignPrivateIpAddresses":
        assign(form["PrivateIpAddress.1"], interface)
    elif action == "UnassignPrivateIpAddresses":
        unassign(form["PrivateIpAddress.1"], interface)
    elif action == "ReplaceRoute":
        assign(form["DestinationCidrBlock"].removesuffix("/32"), interface)
    elif action == "DescribeRouteTables":
        table = items(f"<destinationCidrBlock>{address}/32</destinationCidrBlock>"
                      f"<instanceId>{INSTANCES[host]}</instanceId>" for address, host in owners.items())
        answer = f"<routeTableSet><item><routeSet>{table}</routeSet></item></routeTableSet>"
    elif action == "DescribeInstances":
        name = form.get("InstanceId.1") or form["Filter.1.Value.1"]
        host = next(host for host in HOSTS if INSTANCES[host] == name)
        private = items(f"<privateIpAddress>{address}</privateIpAddress>" for address in addresses_of(host))
        answer = (f"<reservationSet><item><instancesSet><item><instanceId>{name}</instanceId>"
                  f"<instanceState><name>{power('running', 'stopped', host)}</name></instanceState>"
                  f"<networkInterfaceSet><item><privateIpAddressesSet>{private}</privateIpAddressesSet></item>"
                  "</networkInterfaceSet></item></instancesSet></item></reservationSet>")
    elif action == "StopInstances" and form["InstanceId.1"] == INSTANCES[1]:
        switch_off()
    else:
        return None
    return f"<{action}Response>{answer}</{action}Response>"


# Google

@route("GET", "/computeMetadata/v1/(.*)")
def google_metadata(request, key):
    if key.endswith("/token"):
        return {"access_token": "trial", "expires_in": 3600}
    return {
        "project/project-id": "shop",
        "instance/name": f"instance-{request.host}",
        "instance/zone": f"zones/{ZONE}",
        "instance/image": "images/debian",
        "instance/network-interfaces": [{"ipAliases": [f"{address}/32" for address in addresses_of(request.host)]}],
        "instance/service-accounts/default/": {"email": "default", "scopes": []},
    }.get(key)


route("GET", "/")(lambda _request: "computeMetadata/")


# The library of Debian 12 asks for these paths. That of Debian 13 has them built in.
@route("GET", "/discovery/v1/apis/compute/v1/rest")
def google_discovery(_request):
    def method(verb, path, *query, **more):
        parameters = {name: {"type": "string", "location": "path"} for name in re.findall(r"{(\w+)}", path)}
        parameters |= {name: {"type": "string", "location": "query"} for name in query}
        return {"id": path, "httpMethod": verb, "path": path, "parameters": parameters,
                "response": {"$ref": "Any"}, **more}
    zone = "{project}/zones/{zone}"
    machine = zone + "/instances/{instance}"
    return {
        "rootUrl": "https://www.googleapis.com/", "servicePath": "compute/v1/projects/",
        "schemas": {"Any": {"type": "object", "properties": {"nextPageToken": {"type": "string"}}}},
        "resources": {
            "instances": {"methods": {
                "get": method("GET", machine),
                "stop": method("POST", machine + "/stop"),
                "aggregatedList": method("GET", "{project}/aggregated/instances", "filter", "pageToken"),
                "updateNetworkInterface": method(
                    "PATCH", machine + "/updateNetworkInterface", "networkInterface", request={"$ref": "Any"})}},
            "zoneOperations": {"methods": {
                "get": method("GET", zone + "/operations/{operation}"),
                "list": method("GET", zone + "/operations", "filter", "maxResults")}}}}


GOOGLE = f"/compute/v1/projects/shop/zones/{ZONE}"
DONE = {"name": "operation", "status": "DONE"}
route("GET", GOOGLE + "/operations.*")(lambda _request: DONE)
route("GET", GOOGLE + "/instances/db1")(lambda _request: {"status": power("RUNNING", "TERMINATED")})
route("POST", GOOGLE + "/instances/db1/stop")(lambda _request: switch_off() | DONE)
route("GET", "/compute/v1/projects/shop/aggregated/instances")(lambda _request: {
    "items": {ZONE: {"instances": [{"name": f"instance-{host}", "zone": ZONE} for host in HOSTS]}}})


@route("GET", GOOGLE + r"/instances/instance-(\d)")
def google_instance(_request, host):
    aliases = [{"ipCidrRange": f"{address}/32"} for address in addresses_of(int(host))]
    return {"networkInterfaces": [{"fingerprint": "trial", "aliasIpRanges": aliases}]}


@route("PATCH", GOOGLE + r"/instances/instance-(\d)/updateNetworkInterface")
def google_aliases(request, host):
    for address in addresses_of(int(host)):
        unassign(address, int(host))
    for alias in json.loads(request.body)["aliasIpRanges"]:
        address = alias["ipCidrRange"].removesuffix("/32")
        if address in owners:
            return None
        assign(address, int(host))
    return DONE


# Hetzner

@route("GET", "/v1/floating_ips/4711")
def hetzner_address(_request):
    host = owners.get(HETZNER_IP)
    return {"floating_ip": {"ip": HETZNER_IP, "server": host and 1000 + host}}


@route("POST", "/v1/floating_ips/4711/actions/assign")
def hetzner_assign(request):
    if request.headers["Authorization"] != "Bearer TOKEN":
        return None
    assign(HETZNER_IP, json.loads(request.body)["server"] - 1000)
    return {"action": {"id": 1, "status": "running"}}


route("GET", "/v1/actions/1")(lambda _request: {"action": {"id": 1, "status": "success"}})


# Redfish, vCenter and Proxmox VE

def logs_in(request, user):
    return request.headers["Authorization"] == "Basic " + base64.b64encode(f"{user}:secret".encode()).decode()


route("GET", "/redfish/v1/?")(lambda _request: {"Systems": {"@odata.id": "/systems"}})
route("GET", "/systems")(lambda _request: {"Members": [{"@odata.id": "/systems/1"}]})
route("GET", "/systems/1")(lambda _request: {
    "PowerState": power("On", "Off"), "Actions": {"#ComputerSystem.Reset": {"target": "/systems/1/reset"}}})
route("POST", "/systems/1/reset")(
    lambda request: switch_off() if logs_in(request, "drcm") and "ForceOff" in request.body else None)

route("POST|DELETE", "/rest/com/vmware/cis/session")(
    lambda request: {"value": "session"} if logs_in(request, "drcm@vsphere.local") else None)
route("GET", "/rest/vcenter/vm")(lambda request: {
    "value": [{"vm": "vm-1", "power_state": power("POWERED_ON", "POWERED_OFF")}] if "=db1" in request.path else []})
route("POST", "/rest/vcenter/vm/vm-1/power/stop")(switch_off)

PROXMOX = "/api2/json/nodes/pve1/qemu"
route("POST", "/api2/json/access/ticket")(lambda request: {
    "data": {"ticket": "trial", "CSRFPreventionToken": "trial"} if "password=secret" in request.body else None})
route("GET", "/api2/json/nodes")(lambda _request: {"data": [{"node": "pve1"}]})
route("GET", PROXMOX)(lambda _request: {"data": [{"vmid": 101, "name": "db1", "status": power("running", "stopped")}]})
route("GET", PROXMOX + "/101/status/current")(lambda _request: {"data": {"status": power("running", "stopped")}})
route("POST", PROXMOX + "/101/status/stop")(switch_off)


# ESXi

ESXI_TYPES = {
    "Content": "sessionManager:Ref viewManager:Ref rootFolder:Ref propertyCollector:Ref searchIndex:Ref",
    "TraversalSpec": "name type path skip",
    "ObjectSpec": "obj:Ref skip selectSet:TraversalSpec*",
    "PropertySpec": "type all pathSet*",
    "PropertyFilterSpec": "propSet:PropertySpec* objectSet:ObjectSpec*",
    "Property": "name val",
    "Machine": "obj:Ref propSet:Property*",
    "Machines": "objects:Machine*",
}
# The parameters of each call beside _this, and the type of its result.
ESXI_CALLS = {
    "RetrieveServiceContent": ("", "Content"),
    "Login": ("userName password", "Ref"),
    "Logout": ("", "Ref"),
    "CreateContainerView": ("container:Ref type* recursive", "Ref"),
    "RetrievePropertiesEx": ("specSet:PropertyFilterSpec", "Machines"),
    "FindByUuid": ("uuid vmSearch", "Ref"),
    "PowerOffVM_Task": ("", "Ref"),
}


def sequence(fields):
    """Fields are NAME or NAME:TYPE, with a star for a list."""
    return "<s:sequence>" + "".join(
        f'<s:element name="{name}" type="{f"v:{kind}" if kind else "s:string"}" minOccurs="0" '
        f'maxOccurs="{"unbounded" if star else 1}"/>'
        for name, kind, star in re.findall(r"(\w+):?(\w*)(\*?)", fields)) + "</s:sequence>"


@route("GET", "/sdk/vimService.wsdl")
def esxi_description(_request):
    def each(text):
        return "".join(text.format(call=call, takes=sequence(f"_this:Ref {takes}"), gives=sequence(f"result:{gives}"))
                       for call, (takes, gives) in ESXI_CALLS.items())
    types = "".join(f'<s:complexType name="{name}">{sequence(fields)}</s:complexType>'
                    for name, fields in ESXI_TYPES.items())
    schema = types + each("""
        <s:element name="{call}"><s:complexType>{takes}</s:complexType></s:element>
        <s:element name="{call}Response"><s:complexType>{gives}</s:complexType></s:element>""")
    return """<definitions xmlns="http://schemas.xmlsoap.org/wsdl/" xmlns:soap="http://schemas.xmlsoap.org/wsdl/soap/"
            xmlns:s="http://www.w3.org/2001/XMLSchema" xmlns:v="urn:vim25" targetNamespace="urn:vim25">
        <types><s:schema targetNamespace="urn:vim25" elementFormDefault="qualified">
        <s:complexType name="Ref"><s:simpleContent><s:extension base="s:string">
            <s:attribute name="type" type="s:string"/></s:extension></s:simpleContent></s:complexType>""" + schema + """
        </s:schema></types>""" + each("""
        <message name="{call}"><part name="parameters" element="v:{call}"/></message>
        <message name="{call}Response"><part name="parameters" element="v:{call}Response"/></message>""") + """
        <portType name="Port">""" + each("""
        <operation name="{call}"><input message="v:{call}"/><output message="v:{call}Response"/></operation>""") + """
        </portType><binding name="Binding" type="v:Port"><soap:binding style="document"/>""" + each("""
        <operation name="{call}"><soap:operation soapAction="vim25"/>
            <input><soap:body use="literal"/></input><output><soap:body use="literal"/></output></operation>""") + """
        </binding><service name="Vim"><port name="Port" binding="v:Binding"><soap:address location="/sdk"/></port>
        </service></definitions>"""


@route("POST", "/sdk")
def esxi(request):
    call = re.search(r"Body><\w+:(\w+)", request.body)[1]
    result = '<result type="Any">vm-1</result>'
    if call == "Login" and ">secret<" not in request.body:
        return None
    if call == "RetrieveServiceContent":
        parts = "".join(f'<{name} type="Any">1</{name}>' for name in re.findall(r"(\w+):", ESXI_TYPES["Content"]))
        result = f"<result>{parts}</result>"
    elif call == "RetrievePropertiesEx":
        machine = {"name": "db1", "config.uuid": "1", "summary.runtime.powerState": power("poweredOn", "poweredOff")}
        parts = "".join(f"<propSet><name>{name}</name><val>{value}</val></propSet>" for name, value in machine.items())
        result = f'<result><objects><obj type="VirtualMachine">vm-1</obj>{parts}</objects></result>'
    elif call == "PowerOffVM_Task":
        switch_off()
    return ('<e:Envelope xmlns:e="http://schemas.xmlsoap.org/soap/envelope/">'
            f'<e:Body><{call}Response xmlns="urn:vim25">{result}</{call}Response></e:Body></e:Envelope>')


# Azure and OpenStack

AZURE = "/subscriptions/[0-]+/resourceGroups/shop/providers/Microsoft.Compute/virtualMachines/db1"
route("GET", "/metadata/identity/oauth2/token")(lambda _request: {
    "access_token": "trial", "expires_in": 3600, "resource": "https://management.azure.com"})
route("GET", AZURE)(lambda _request: {
    "properties": {"instanceView": {"statuses": [{"code": power("PowerState/running", "PowerState/stopped")}]}}})
route("POST", AZURE + "/powerOff")(switch_off)

SERVER = "3f6b0c1e-5d0a-4e7c-9a53-7e0f1c6a2b44"
NOVA = {"type": "compute", "endpoints": [{"interface": "public", "url": "https://openstack.example.com/v2.1"}]}
route("POST", "/v3/auth/tokens")(lambda request: {
    "token": {"expires_at": "2999-01-01T00:00:00Z", "catalog": [NOVA]}} if '"secret"' in request.body else None)
route("GET", "/v2.1/?")(lambda _request: {"version": {"id": "v2.1"}})
route("GET", f"/v2.1/servers/{SERVER}")(lambda _request: {
    "server": {"id": SERVER, "name": "db1", "status": power("ACTIVE", "SHUTOFF")}})
route("POST", f"/v2.1/servers/{SERVER}/action")(lambda request: switch_off() if "os-stop" in request.body else None)


@route("POST", "/drcm")
def webhook(request):
    with open("/root/webhooks", "a", encoding="utf-8") as file:
        headers = {name: request.headers[f"webhook-{name}"] for name in ("id", "timestamp", "signature")}
        print(json.dumps(headers | {"body": request.body}), file=file)
    return {}


class Request(http.server.BaseHTTPRequestHandler):
    def answer(self):
        self.host = int(self.client_address[0][-1])
        self.body = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
        path = urllib.parse.urlsplit(self.path).path
        result = next((answer(self, *found.groups()) for method, pattern, answer in routes
                       if re.fullmatch(method, self.command) and (found := pattern.fullmatch(path))), None)
        is_text = isinstance(result, str)
        text = (result if is_text else json.dumps(result)).encode()
        self.send_response(404 if result is None else 200)
        self.send_header("Content-Type", "text/plain" if is_text else "application/json")
        self.send_header("Content-Length", len(text))
        self.send_header("Metadata-Flavor", "Google")
        self.send_header("X-Subject-Token", "trial")
        self.end_headers()
        self.wfile.write(text)

    do_GET = do_PUT = do_POST = do_PATCH = do_DELETE = answer


tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("/root/provider.crt", "/root/provider.key")
for port in (443, 8006, 80):
    server = http.server.ThreadingHTTPServer(("", port), Request)
    if port != 80:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever).start()
