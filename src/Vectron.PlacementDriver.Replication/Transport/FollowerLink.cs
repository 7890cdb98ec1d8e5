using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Tracks whether appends get through to a member. A link may be too slow to deliver a full request within the append
/// timeout. So after a large request has timed out, requests stay small until the member has caught up.
/// </summary>
internal sealed class FollowerLink
{
    /// <summary>The approximate size limit of a request on a slow link, in bytes.</summary>
    public const int SmallRequestBytes = 32 << 10;

    private const long Never = long.MinValue;

    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(30);

    // Set at first, and by a failure that is neither a timeout nor a cancellation. Every answer clears it.
    private volatile bool isDisconnected = true;

    // Set when a large request times out, and cleared when the member has caught up.
    private volatile bool isSlow;
    private long lastAnswerTimestamp = Never;

    /// <summary>
    /// Whether the member seems to be running: it has answered recently, and nothing shows that it has stopped since.
    /// </summary>
    public bool IsAlive
    {
        get
        {
            // A lost connection counts as not responding, except on a slow link. There, a large request can
            // delay a keep-alive ping, and so break the connection to a running member.
            var countsAsDown = isDisconnected && !isSlow;
            if (countsAsDown)
            {
                return false;
            }

            var lastAnswer = Volatile.Read(ref lastAnswerTimestamp);
            return lastAnswer != Never && Stopwatch.GetElapsedTime(lastAnswer) < MaxSilence;
        }
    }

    /// <summary>
    /// If the link is slow, keeps the request's first entries until they reach <see cref="SmallRequestBytes"/>, and
    /// removes the rest. The first entry always stays.
    /// </summary>
    public void DropExcessEntriesIfSlow(AppendEntriesRequest request)
    {
        if (!isSlow)
        {
            return;
        }

        var keptCount = 0;
        var keptBytes = 0;
        while (keptCount < request.Entries.Count && keptBytes < SmallRequestBytes)
        {
            keptBytes += request.Entries[keptCount].CalculateSize();
            keptCount++;
        }

        while (request.Entries.Count > keptCount)
        {
            request.Entries.RemoveAt(request.Entries.Count - 1);
        }
    }

    /// <summary>Records an answer.</summary>
    /// <param name="hasCaughtUp">Whether the member has every entry that was committed when the request was sent.</param>
    public void RecordAnswer(bool hasCaughtUp)
    {
        Volatile.Write(ref lastAnswerTimestamp, Stopwatch.GetTimestamp());
        isDisconnected = false;
        if (hasCaughtUp)
        {
            isSlow = false;
        }
    }

    /// <summary>Records that a request of this size has failed.</summary>
    public void RecordFailure(Exception failure, int requestBytes)
    {
        if (failure is RpcException { StatusCode: StatusCode.DeadlineExceeded })
        {
            // Only the timeout of a large request shows that the link is slow.
            if (requestBytes > SmallRequestBytes)
            {
                isSlow = true;
            }
        }
        else if (failure is not OperationCanceledException)
        {
            isDisconnected = true;
        }
    }
}
