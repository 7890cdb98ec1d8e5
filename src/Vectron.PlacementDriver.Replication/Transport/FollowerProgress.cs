namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Tracks a member's match index and the last index that was sent to the member. Progress is valid only within one
/// leader term. In a new term, it starts out unknown.
/// </summary>
internal sealed class FollowerProgress
{
    private readonly Lock sync = new();
    private Place matched;
    private Place sent;
    private long lastConfirmedStart;

    /// <inheritdoc cref="AppendSender.LastConfirmedStart"/>
    public long LastConfirmedStart => Volatile.Read(ref lastConfirmedStart);

    /// <summary>The last entry of this leader's log that the member is known to have on disk.</summary>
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
    public long MatchIndexIn(long term)
    {
        lock (sync)
        {
            return matched.LeaderTerm == term && matched.Term == term ? matched.Index : 0;
        }
    }

    /// <summary>
    /// Returns the last entry that was sent in a leader term. It is null if the member's log is not known to match, for
    /// example after a failed append. DotNext's rounds then find out where the member's log ends.
    /// </summary>
    public Place? LastSentInTerm(long term)
    {
        lock (sync)
        {
            return sent.LeaderTerm == term ? sent : null;
        }
    }

    /// <summary>Records that entries up to this position were sent.</summary>
    public void Sent(Place end)
    {
        lock (sync)
        {
            sent = sent.LeaderTerm == end.LeaderTerm && end.IsBeyond(sent) ? end : sent;
        }
    }

    /// <summary>Records that the member has all entries up to this position on disk.</summary>
    public void Matched(Place end)
    {
        lock (sync)
        {
            matched = end.IsBeyond(matched) ? end : matched;
            sent = end.IsBeyond(sent) ? end : sent;
        }
    }

    /// <summary>Records that the member answered the append sent at this time without reporting a newer term.</summary>
    public void Confirmed(long start)
    {
        lock (sync)
        {
            lastConfirmedStart = Math.Max(start, lastConfirmedStart);
        }
    }

    /// <summary>
    /// Records that an append in this leader term failed or was refused. The member may lack entries that were sent.
    /// </summary>
    public void Lost(long term)
    {
        lock (sync)
        {
            sent = sent.LeaderTerm == term ? default : sent;
        }
    }

    /// <summary>A position in a leader's log.</summary>
    /// <param name="LeaderTerm">The leader's term.</param>
    /// <param name="Index">The entry's index; 0 before the first.</param>
    /// <param name="Term">The entry's own term, which is never above the leader's.</param>
    public readonly record struct Place(long LeaderTerm, long Index, long Term)
    {
        /// <summary>Whether this position has a newer leader term, or the same term and a higher index.</summary>
        public bool IsBeyond(Place other) =>
            LeaderTerm > other.LeaderTerm || (LeaderTerm == other.LeaderTerm && Index > other.Index);
    }
}
