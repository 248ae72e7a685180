using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.History.AuditTool;

/// <summary>What <c>drcm audit --help</c> prints.</summary>
internal static class AuditHelp
{
    public static string Text { get; } =
        $"""
            NAME
              drcm audit - what happened in this cluster and why, outages and availability

            SYNOPSIS
              drcm audit [--since TIME] [--until TIME] [--resource R] [--node N] [--format table|json|csv]
              drcm audit --at TIME [--resource R] [--node N] [--format ...]
              drcm audit --outages [--since TIME] [--until TIME] [--resource R] [--node N] [--format ...]
              drcm audit --owners [--since TIME] [--until TIME] [--resource R] [--node N] [--format ...]
              drcm audit verify  [--json]
              drcm audit rebuild [--json]

            DESCRIPTION
              Reads audit.db in this node's spool directory, which the daemon writes. It needs no running daemon and changes
              nothing. docs/internals/audit-tables.md describes the tables for your own SQL.

              Without --at, --outages and --owners it prints the availability of each resource, those that moved too
              often, a row for each incident, and then the events of that time; at a terminal, the newest main ones.
              An outage is the time in which clients got no answer: a resource did not run, or one that it needs. An address
              needs the services of its group. A repair on the same node counts too, and so does an address
              whose checks are bad on all nodes. The first start does not. After a death the outage starts
              D before the death was declared, because the owner may have failed then.

              verify     replays the log and compares every row with it, and the log with the daemon's state.
                         Beside a running daemon, or offline. Events older than the newest snapshot cannot be checked.
              rebuild    rewrites the rows whose entries the log still has; older rows stay. Beside a running daemon, or offline.

            OPTIONS
            {ToolOption.Lines(ToolOption.Audit)}

            EXIT STATUS
              0  done; verify: no difference    1  audit.db cannot be read, or differs from the log    2  wrong usage

            EXAMPLES
              drcm audit --since 24h
              drcm audit --at 2026-11-22T03:12
              drcm audit --outages --since 30d --format csv > outages.csv
              sqlite3 -readonly /var/spool/drcm/audit.db "select * from outages order by until_ms - from_ms desc limit 5"
            """;
}
