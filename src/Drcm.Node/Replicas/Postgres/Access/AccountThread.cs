using System.Net.Sockets;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts.Native;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>Runs code on a thread of its own, as another user. PostgreSQL asks the kernel who connects to its socket
/// (<c>peer</c> in pg_hba.conf), and lets only the owner of the data in as the superuser.</summary>
internal static class AccountThread
{
    /// <summary>Makes the runtime start its socket and timer threads now, as the daemon's user. It would otherwise
    /// start them at their first use, and a new thread inherits the user of its creator. Those threads in turn start
    /// workers of the thread pool.</summary>
    static AccountThread()
    {
        using var timer = new Timer(_ => { }, null, TimeSpan.FromHours(1), Timeout.InfiniteTimeSpan);
        using var receipt = new SocketAsyncEventArgs();
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        receipt.SetBuffer(new byte[1]);
        _ = socket.ReceiveAsync(receipt);
    }

    /// <param name="work">Has to connect before it waits for anything, because it continues on other threads.</param>
    public static Task<T> RunAsync<T>(Account account, Func<T> work)
    {
        var completion = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        var thread = new Thread(() =>
        {
            try
            {
                // Handing the result on may start a worker of the pool, so the thread has its own user again by then.
                completion.SetResult(As(account, work));
            }
            catch (Exception e)
            {
                completion.SetException(e);
            }
        })
        {
            IsBackground = true,
            Name = $"as {account.Name}",
        };
        thread.Start();
        return completion.Task;
    }

    private static T As<T>(Account account, Func<T> work)
    {
        var own = Posix.EffectiveUser();
        try
        {
            if (own != account.User)
                _ = RawPosix.SetThreadUser(account.User);
            return work();
        }
        finally
        {
            if (own != account.User)
                _ = RawPosix.SetThreadUser(own);
        }
    }
}
