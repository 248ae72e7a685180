using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.History.LogTool;

/// <summary>What <c>drcm log --help</c> prints.</summary>
internal static class LogHelp
{
    public static string Text { get; } =
        $"""
            NAME
              drcm log - check or print the replicated log on this node's disk, offline

            SYNOPSIS
              drcm log verify  [--spool DIR | -c CM.CFG] [--log NAME] [--json]
              drcm log inspect [--spool DIR | -c CM.CFG] [--log NAME] [--json] [--from N] [--to N] [--last N]

            DESCRIPTION
              Both read the log below the spool directory and change nothing. They need no other node and no running
              daemon. drcmd log does the same.

              verify    reads every byte: the checksum of every entry, the order of indexes and terms, term and vote,
                        the mark (the newest acknowledged entry), the snapshot, and whether this release knows every
                        entry. For each fault it prints file, byte, cause, consequence and remedy. The verdict is that
                        of a starting daemon: it opens a "sound" log with everything that was acknowledged, and does
                        not open a "refused" one. A write that was cut short by a power loss was never acknowledged,
                        and is no fault.
                        It refuses to run beside a daemon that uses the spool, and prevents the start of one meanwhile.

              inspect   prints term, vote, snapshot, segments, how far the log is flushed and committed, and the entries
                        as events, like drcm events tail. Other entries are printed as hex. Beside a running daemon, the newest
                        entries may be half written.

            OPTIONS
            {ToolOption.Lines(ToolOption.LogInspect)}

            EXIT STATUS
              0  the log is sound
              1  the log is damaged, or of another release, or could not be read
              2  wrong usage

            A DAMAGED LOG
              Never edit it: it records the votes and acknowledgements of this node. If a majority of the voters has the
              log, nothing is lost if this node starts with an empty one:
                systemctl stop drcm
                mv SPOOL SPOOL.damaged
                systemctl start drcm
              The node joins with a new identity, copies the log from the others, and votes again when it has caught up.

            EXAMPLES
              drcm log verify
              drcm log inspect --last 50
              drcm log inspect --json --from 1000 --to 1999 | jq -c '.entries[].events[]'
            """;
}
