using System.Diagnostics;
using System.Runtime.CompilerServices;
using DotNext.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>Lets this node stand (start an election as its candidate) early, or excludes it from elections.</summary>
/// <remarks>
/// <para>To exclude the node, this class puts it in DotNext's standby mode. There, a node follows and votes, but has no
/// election timer.</para>
/// <para>DotNext starts an election only when that timer expires. So to stand at once, the node enters standby mode and
/// leaves it again, which starts a new timer, while the election timeout is briefly shortened.</para>
/// <para>DotNext refuses to vote for one election timeout after a contact with the leader. So to vote at once, a leader
/// that has resigned shortens that timeout, and a follower forgets the contact.</para>
/// </remarks>
internal sealed class ElectionControl : IDisposable
{
    private const int ImmediateTimeoutMs = 1;
    private const int NoWaitMs = 0;
    private const int MaxStandbyAttempts = 10;

    // The default timestamp means the machine's boot, which may be less than an election timeout ago. This one precedes
    // the boot by more than the longest timeout. DotNext has no constructor for a negative timestamp.
    private static readonly Timestamp LongAgo =
        Unsafe.BitCast<long, Timestamp>(-(long)TimeSpan.FromDays(365).TotalSeconds * Stopwatch.Frequency);

    private readonly RaftEngine engine;

    // Guards the two fields below, and every change into or out of standby mode that this class makes.
    private readonly SemaphoreSlim stateLock = new(1);
    private bool isPermanentlyExcluded;

    // The last term in which this node stood early; -1 for none, because a new cluster stands early in term 0.
    private long lastEarlyTerm = -1;

    public ElectionControl(RaftEngine engine)
    {
        this.engine = engine;

        // A new engine believes that it heard from a leader when the machine booted.
        ForgetLeaderContact();
    }

    /// <summary>
    /// Stands now at the request of a leader that is transferring leadership. To win, the node still needs a majority
    /// of votes and an up-to-date log.
    /// </summary>
    /// <param name="term">
    /// That leader's term. In any other term, the call does nothing.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>False if this node is the leader, is excluded from elections, or is in another term.</returns>
    public async Task<bool> StartElectionAsync(long term, CancellationToken cancellationToken)
    {
        await stateLock.WaitAsync(cancellationToken);
        try
        {
            var isLeader = !engine.LeadershipToken.IsCancellationRequested;
            if (isLeader || engine.AuditTrail.Term != term)
            {
                return false;
            }

            engine.RecordAskedToStand(term);

            // The new timer gets the short timeout, so it starts the election at once. The election has the full time.
            using (ShortenTimeout(ImmediateTimeoutMs))
            {
                // This fails if the node is excluded from elections, because it is then in standby mode already.
                if (!await engine.EnableStandbyModeAsync(cancellationToken))
                {
                    return false;
                }

                return await LeaveStandbyAndStartTimerAsync();
            }
        }
        finally
        {
            _ = stateLock.Release();
        }
    }

    /// <summary>
    /// Stands now on this node's own initiative, at most once in a term. No leader has asked for this election, so a
    /// voter that still trusts its leader refuses the pre-vote.
    /// </summary>
    /// <param name="term">The term that seems to have no leader.</param>
    /// <param name="isStillLeaderless">Returns false once this node has seen a newer append or term.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>Whether this node stands. A node that is excluded from elections does not.</returns>
    public async Task<bool> StandEarlyAsync(
        long term, Func<bool> isStillLeaderless, CancellationToken cancellationToken)
    {
        await stateLock.WaitAsync(cancellationToken);
        try
        {
            var hasAlreadyStood = term <= lastEarlyTerm;
            if (isPermanentlyExcluded || hasAlreadyStood)
            {
                return false;
            }

            if (!isStillLeaderless())
            {
                return false;
            }

            // This fails if the node is in standby mode already: after SuspendElectionsAsync, or after its removal.
            if (!await engine.EnableStandbyModeAsync(cancellationToken))
            {
                return false;
            }

            // Check again, because an append or a vote request may have been handled while the call above waited. A
            // shortened timer would start an election even though this node has heard from a leader or a candidate.
            if (!isStillLeaderless())
            {
                _ = await LeaveStandbyAndStartTimerAsync();
                return false;
            }

            // The new timer gets the short timeout, so it starts the election at once.
            lastEarlyTerm = term;
            using (ShortenTimeout(ImmediateTimeoutMs))
            {
                return await LeaveStandbyAndStartTimerAsync();
            }
        }
        finally
        {
            _ = stateLock.Release();
        }
    }

    /// <summary>Keeps this node out of elections until <see cref="ResumeElectionsAsync"/>. It still follows and votes.</summary>
    public async Task SuspendElectionsAsync(CancellationToken cancellationToken)
    {
        await stateLock.WaitAsync(cancellationToken);
        try
        {
            await EnterStandbyAsync(cancellationToken);
        }
        finally
        {
            _ = stateLock.Release();
        }
    }

    /// <summary>Lets this node start elections again, unless it was excluded permanently.</summary>
    public async Task ResumeElectionsAsync(CancellationToken cancellationToken)
    {
        await stateLock.WaitAsync(cancellationToken);
        try
        {
            if (!isPermanentlyExcluded)
            {
                _ = await engine.RevertToNormalModeAsync(cancellationToken);
            }
        }
        finally
        {
            _ = stateLock.Release();
        }
    }

    /// <summary>Gives up leadership and never leads again in this process.</summary>
    public async Task StepDownPermanentlyAsync(CancellationToken cancellationToken)
    {
        await stateLock.WaitAsync(cancellationToken);
        try
        {
            isPermanentlyExcluded = true;
            _ = await engine.GiveUpLeadershipAsync(cancellationToken);
            await EnterStandbyAsync(cancellationToken);
        }
        finally
        {
            _ = stateLock.Release();
        }
    }

    /// <summary>
    /// Makes this node vote for any up-to-date candidate, even if it recently heard from a leader. The effect lasts
    /// until the returned object is disposed. A leader calls this method after resigning.
    /// </summary>
    /// <remarks>
    /// Call it only while the node is excluded from elections, and so has no timer that uses the shortened timeout.
    /// </remarks>
    public IDisposable AllowImmediateVoting() => ShortenTimeout(NoWaitMs);

    /// <summary>
    /// Clears the time of the last leader contact if the leader itself asked for this election, so that this node can
    /// vote at once. This matters with five nodes, where the old leader and the candidate are not a majority.
    /// </summary>
    public void AllowVoteIfTransferRequested(VoteRequest request)
    {
        if (request.AskedToStand && request.Term >= engine.AuditTrail.Term)
        {
            ForgetLeaderContact();
        }
    }

    /// <summary>Lets this node vote at once, until it hears from a leader again.</summary>
    public void ForgetLeaderContact() =>
        Timestamp.VolatileWrite(ref DotNextFields<PeerMember>.GetLastLeaderContact(engine), LongAgo);

    /// <inheritdoc/>
    public void Dispose() => stateLock.Dispose();

    private ValueTask<bool> LeaveStandbyAndStartTimerAsync() => engine.RevertToNormalModeAsync(engine.Lifetime);

    // Retries, because DotNext ignores EnableStandbyModeAsync if the node's role changes while the call waits for
    // DotNext's lock, for example at the end of an election.
    private async Task EnterStandbyAsync(CancellationToken cancellationToken)
    {
        for (var attempts = 0; attempts < MaxStandbyAttempts; attempts++)
        {
            var hasEntered = await engine.EnableStandbyModeAsync(cancellationToken);
            if (hasEntered || engine.Standby)
            {
                return;
            }

            // The node may have just won an election.
            _ = await engine.GiveUpLeadershipAsync(cancellationToken);
        }
    }

    private ShortenedTimeout ShortenTimeout(int milliseconds) => new(engine, milliseconds);

    private sealed class ShortenedTimeout : IDisposable
    {
        private readonly RaftEngine engine;
        private readonly int previousTimeoutMs;

        public ShortenedTimeout(RaftEngine engine, int milliseconds)
        {
            this.engine = engine;
            previousTimeoutMs = ExchangeTimeout(milliseconds);
        }

        public void Dispose()
        {
            // Two instances may overlap. The second has then saved the short timeout of the first, and must not
            // restore that value.
            var wasAlreadyShortened = previousTimeoutMs is NoWaitMs or ImmediateTimeoutMs;
            if (!wasAlreadyShortened)
            {
                _ = ExchangeTimeout(previousTimeoutMs);
            }
        }

        private int ExchangeTimeout(int milliseconds) =>
            Interlocked.Exchange(ref DotNextFields<PeerMember>.GetElectionTimeout(engine), milliseconds);
    }

    // DotNext has no API for these two private fields. Using them relies on its pinned version.
    private static class DotNextFields<TMember>
        where TMember : class, IRaftClusterMember, IDisposable
    {
        /// <summary>How long a follower waits for a heartbeat, and how long it refuses to vote after one, in ms.</summary>
        [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "electionTimeout")]
        public static extern ref int GetElectionTimeout(RaftCluster<TMember> engine);

        /// <summary>When a leader was last heard from.</summary>
        [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "lastUpdated")]
        public static extern ref Timestamp GetLastLeaderContact(RaftCluster<TMember> engine);
    }
}
