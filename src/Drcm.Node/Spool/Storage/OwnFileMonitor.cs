using Drcm.Node.Spool.Identity;

namespace Drcm.Node.Spool.Storage;

/// <summary>Notices that somebody has edited this node's cm.cfg, so that the status can say that the edit is not in
/// force. It also repeats a write that has failed.</summary>
internal sealed class OwnFileMonitor(string configFile, ConfigurationWriter writer)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    /// <param name="changed">Receives the digest of the new file; empty: it cannot be used.</param>
    public async Task RunAsync(Action<string> changed, CancellationToken cancellationToken)
    {
        var known = Stamp();
        while (true)
        {
            await Task.Delay(Interval, cancellationToken);
            // A disk that hangs must not keep the daemon from ending.
            await Task.Run(writer.TryAgain, cancellationToken).WaitAsync(cancellationToken);
            var seen = Stamp();
            if (seen == known)
                continue;
            known = seen;
            changed(OwnFile.DigestOf(OwnFile.Text(configFile)));
        }
    }

    /// <summary>A link is followed.</summary>
    private (DateTime Written, long Length) Stamp() =>
        BestEffort.Read(
            () =>
            {
                using var file = File.OpenRead(configFile);
                return (File.GetLastWriteTimeUtc(file.SafeFileHandle), file.Length);
            },
            default
        );
}
