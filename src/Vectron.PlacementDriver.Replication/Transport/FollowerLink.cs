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

    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(30);

    private volatile bool isConnected;
    private volatile bool isSlow;
    private long lastAnswerTimestamp;

    /// <summary>
    /// Whether the member seems to be running: it has answered recently, and the connection has not failed since. A
    /// timeout does not count as a failed connection. On a slow link, a failed connection is ignored too, because a
    /// large request can delay a keep-alive ping and so break the connection to a running member.
    /// </summary>
    public bool IsAlive => (isConnected || isSlow) && Stopwatch.GetElapsedTime(Volatile.Read(ref lastAnswerTimestamp)) < MaxSilence;

    /// <summary>
    /// If the link is slow, ends the request with the entry that brings its size to <see cref="SmallRequestBytes"/> or
    /// more. So the first entry always stays.
    /// </summary>
    public void Trim(AppendEntriesRequest request)
    {
        if (!isSlow)
        {
            return;
        }

        var count = 0;
        for (var size = 0; count < request.Entries.Count && size < SmallRequestBytes; count++)
        {
            size += request.Entries[count].CalculateSize();
        }

        while (request.Entries.Count > count)
        {
            request.Entries.RemoveAt(request.Entries.Count - 1);
        }
    }

    /// <summary>Records an answer.</summary>
    /// <param name="hasCaughtUp">Whether the member has every entry that was committed when the request was sent.</param>
    public void RecordAnswer(bool hasCaughtUp)
    {
        Volatile.Write(ref lastAnswerTimestamp, Stopwatch.GetTimestamp());
        isConnected = true;

        // A slow link counts as slow until the member has caught up.
        isSlow &= !hasCaughtUp;
    }

    /// <summary>Records that a request of this size has failed.</summary>
    public void RecordFailure(Exception failure, int requestBytes)
    {
        if (failure is RpcException { StatusCode: StatusCode.DeadlineExceeded })
        {
            // Only the timeout of a large request shows that the link is slow.
            isSlow |= requestBytes > SmallRequestBytes;
        }
        else if (failure is not OperationCanceledException)
        {
            isConnected = false;
        }
    }
}
