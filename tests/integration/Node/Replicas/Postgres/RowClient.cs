using System.Collections.Concurrent;
using System.Diagnostics;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>Writes numbered rows to the present primary, and remembers those that were acknowledged.</summary>
internal sealed class RowClient : IAsyncDisposable
{
    private string _problem = "";
    private readonly CancellationTokenSource _end = new();
    private readonly Task _loop;

    public RowClient(DatabaseTrio trio) => _loop = Task.Run(() => RunAsync(trio));

    /// <summary>Numbers of the rows, with the time of their acknowledgement.</summary>
    public ConcurrentDictionary<int, long> Acknowledged { get; } = [];

    /// <summary>A session that drcm does not take for its own.</summary>
    public static async Task<DatabaseSession> OpenAsync(TestDatabase database)
    {
        var session = await database.OpenAsync();
        _ = await session.AskAsync("set application_name = 'client'", CancellationToken.None);
        return session;
    }

    /// <summary>Time of the first acknowledgement after this moment.</summary>
    public async Task<long> NextAsync(long moment)
    {
        await Wait.UntilAsync(
            "a row is acknowledged",
            () => Acknowledged.Values.Any(t => t > moment),
            TestContext.Current.CancellationToken,
            () => Task.FromResult($"{_problem}")
        );
        return Acknowledged.Values.Where(t => t > moment).Min();
    }

    /// <summary>Writes no more rows.</summary>
    public async Task EndAsync()
    {
        await _end.CancelAsync();
        await _loop;
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        _end.Dispose();
    }

    private async Task RunAsync(DatabaseTrio trio)
    {
        for (var number = 1; !_end.IsCancellationRequested; )
        {
            try
            {
                await using var session = await OpenAsync(trio[trio.State.Last.Node].Database);
                while (!_end.IsCancellationRequested)
                {
                    number++;
                    await session.AskAsync("insert into t values ($1::int)", _end.Token, $"{number}");
                    Acknowledged[number] = Stopwatch.GetTimestamp();
                }
            }
            catch (Exception e) when (e is DatabaseException or OperationCanceledException)
            {
                _problem = e.Message;
                await Task.Delay(1);
            }
        }
    }
}
