using System.Diagnostics;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>Sizes the batches for one member, so that a slow link carries each within part of the request time. Longer
/// requests are cancelled, and heartbeats wait until a batch has been sent.</summary>
/// <param name="requestTime">A request is cancelled after this time.</param>
/// <param name="bytesMax">Batch size for the fastest link.</param>
/// <param name="offersSnapshot">Initial value of <see cref="OffersSnapshot"/>.</param>
internal sealed class LinkPace(TimeSpan requestTime, int bytesMax, bool offersSnapshot)
{
    /// <summary>Size of the first batch. A link of 10 Mbit/s needs 26 ms for it, less than the shortest request
    /// time.</summary>
    private const int BytesFirst = 32 * 1024;

    private const int BytesMin = 4 * 1024;

    private const double RequestPart = 0.4;

    private const int Shrink = 4;

    /// <summary>Size of the next batch.</summary>
    public int Bytes { get; private set; } = Math.Min(BytesFirst, bytesMax);

    /// <summary>The whole snapshot did not arrive in time, so the member has to fetch it in parts.</summary>
    public bool OffersSnapshot { get; private set; } = offersSnapshot;

    /// <summary>The member is still fetching an offered snapshot, and cannot use later entries yet.</summary>
    public bool AwaitsSnapshot { get; set; }

    public ValueTask<TResult> SendAsync<TResult>(ValueTask<TResult> request, int bytes)
    {
        var since = Stopwatch.GetTimestamp();
        return SendAsync(request, isAnswered => Learn(bytes, Stopwatch.GetElapsedTime(since), isAnswered));
    }

    /// <summary>After a failure, alternates between the whole snapshot and an offer, because an older release does not
    /// know offers.</summary>
    public ValueTask<TResult> SendSnapshotAsync<TResult>(ValueTask<TResult> request) => SendAsync(request, isAnswered =>
        {
            AwaitsSnapshot = OffersSnapshot && isAnswered;
            OffersSnapshot ^= !isAnswered;
        });

    private static async ValueTask<TResult> SendAsync<TResult>(ValueTask<TResult> request, Action<bool> ended)
    {
        var isAnswered = false;
        try
        {
            var result = await request;
            isAnswered = true;
            return result;
        }
        finally
        {
            ended(isAnswered);
        }
    }

    /// <summary>Adapts the batch size to the link. Small batches are ignored, because their time does not depend on the
    /// link. Neither does that of an answer after the request time: it has waited for a disk.</summary>
    private void Learn(int bytes, TimeSpan time, bool isAnswered)
    {
        if (!isAnswered)
        {
            Bytes = bytes < BytesMin ? Bytes : Math.Max(BytesMin, Math.Min(Bytes, bytes) / Shrink);
        }
        else if (bytes >= Bytes / 2 && time <= requestTime)
        {
            var fitting = bytes * (requestTime * RequestPart / time);
            Bytes = (int)Math.Clamp(fitting, BytesMin, Math.Min(2L * Bytes, bytesMax));
        }
    }
}
