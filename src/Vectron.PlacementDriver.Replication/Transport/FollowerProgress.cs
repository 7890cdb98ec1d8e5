namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Tracks the last entry that was sent to a member, and the last that the member has on disk (its match index).
/// </summary>
/// <remarks>
/// Each position has two terms. If the leader of term 7 sends an entry that was written in term 5, <c>LeaderTerm</c>
/// is 7 and <c>Term</c> is 5. Progress is valid only within one leader term, and starts out unknown in the next.
/// </remarks>
internal sealed class FollowerProgress
{
    // Leader terms start at 1, so this position belongs to no leader term.
    private static readonly LogPosition UnknownPosition = new(LeaderTerm: 0, Index: 0, Term: 0);

    // Guards all changes to the fields below.
    private readonly Lock sync = new();

    // The last entry that the member has acknowledged.
    private LogPosition matched = UnknownPosition;

    // The last entry that was sent. A failure makes it unknown, until the member acknowledges a request again.
    private LogPosition sent = UnknownPosition;

    private long lastConfirmedSendTimestamp;

    /// <summary>
    /// When the latest confirmed append was sent. A member confirms this node's leadership by answering without a
    /// newer term.
    /// </summary>
    public long LastConfirmedSendTimestamp => Volatile.Read(ref lastConfirmedSendTimestamp);

    /// <summary>
    /// The last entry that the member has acknowledged as being on disk. In a new leader term, the old value remains
    /// until the member acknowledges a request, so commits must not rely on it.
    /// </summary>
    public long MatchIndex
    {
        get
        {
            lock (sync)
            {
                return matched.Index;
            }
        }
    }

    /// <summary>
    /// Returns the member's match index in a leader term. It is 0 unless the matched entry has that term, because only
    /// such entries may be committed by counting replicas (Raft, section 5.4.2).
    /// </summary>
    public long GetCommittableIndex(long term)
    {
        lock (sync)
        {
            var hasMatchedEntryOfTerm = matched.LeaderTerm == term && matched.Term == term;
            return hasMatchedEntryOfTerm ? matched.Index : 0;
        }
    }

    /// <summary>
    /// Returns the position of the last entry that was sent in a leader term. Returns null if the member's log might
    /// not match the leader's log, for example after a failed append. In that case, DotNext uses its replication rounds
    /// to find out where the member's log ends.
    /// </summary>
    public LogPosition? GetLastSentPosition(long leaderTerm)
    {
        lock (sync)
        {
            return sent.LeaderTerm == leaderTerm ? sent : null;
        }
    }

    /// <summary>
    /// Records that entries up to this position were sent. In a new leader term or after a failure, this method does
    /// nothing until <see cref="RecordMatched"/> has shown where the member's log matches the leader's.
    /// </summary>
    public void RecordSent(LogPosition position)
    {
        lock (sync)
        {
            var isSentKnownInTerm = sent.LeaderTerm == position.LeaderTerm;
            if (isSentKnownInTerm && position.IsAfter(sent))
            {
                sent = position;
            }
        }
    }

    /// <summary>Records that the member has all entries up to this position on disk.</summary>
    public void RecordMatched(LogPosition position)
    {
        lock (sync)
        {
            if (position.IsAfter(matched))
            {
                matched = position;
            }

            // If the sent position was unknown or is from an earlier leader term, sending resumes from here.
            if (position.IsAfter(sent))
            {
                sent = position;
            }
        }
    }

    /// <summary>Records that the member has confirmed the append that was sent at this time.</summary>
    public void RecordConfirmed(long sendTimestamp)
    {
        lock (sync)
        {
            lastConfirmedSendTimestamp = Math.Max(sendTimestamp, lastConfirmedSendTimestamp);
        }
    }

    /// <summary>
    /// Makes the sent position of this leader term unknown, for example because an append failed or was refused.
    /// </summary>
    public void ForgetSentPosition(long leaderTerm)
    {
        lock (sync)
        {
            if (sent.LeaderTerm == leaderTerm)
            {
                sent = UnknownPosition;
            }
        }
    }

    /// <summary>A position in a leader's log.</summary>
    /// <param name="LeaderTerm">The leader's term.</param>
    /// <param name="Index">The entry's index; 0 before the first.</param>
    /// <param name="Term">The entry's own term, which is never above the leader's.</param>
    public readonly record struct LogPosition(long LeaderTerm, long Index, long Term)
    {
        /// <summary>Whether this position has a newer leader term, or a higher index in the same leader term.</summary>
        public bool IsAfter(LogPosition other) =>
            LeaderTerm == other.LeaderTerm ? Index > other.Index : LeaderTerm > other.LeaderTerm;
    }
}
