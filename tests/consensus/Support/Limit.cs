namespace Drcm.Consensus.Tests.Support;

/// <summary>Time limit of a test that would otherwise wait forever. Several times as long as the longest test takes on
/// a busy machine.</summary>
internal sealed class Limit : IDisposable
{
    public static readonly TimeSpan TestMax = TimeSpan.FromMinutes(5);
    private readonly CancellationTokenSource _source = CancellationTokenSource.CreateLinkedTokenSource(
        TestContext.Current.CancellationToken
    );

    public Limit() => _source.CancelAfter(TestMax);

    public CancellationToken Token => _source.Token;

    public void Dispose() => _source.Dispose();
}
