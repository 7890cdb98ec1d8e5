using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Advice;

/// <summary>Selects the lags that an operator should know of, and says what to do about them.</summary>
internal static class LagAdvice
{
    // A large shard installs a snapshot in about a minute. After two, the first snapshot was probably not enough.
    private const long LastingAfterMs = 120_000;

    // A shard counts as idle after this time without a write.
    private const long IdleAfterMs = 30_000;

    /// <summary>
    /// Returns the lag of a replica that is behind, or of a move's target that cannot keep up with the writes. Returns
    /// null for a replica that takes no part, because it is reported as silent, stopped or outside its group.
    /// </summary>
    public static LagRecord? FindLagToReport(in Replica replica)
    {
        if (!replica.TakesPart)
        {
            return null;
        }

        return replica.IsCatchingUp ? FindLagOfTarget(replica) : replica.Lag;
    }

    /// <summary>Whether a replica has been behind for as long as a silent one takes to die.</summary>
    public static bool HasLastedTooLong(Replica replica) =>
        replica is { TakesPart: true, Lag: { } lag }
        && replica.State.ClockUnixMs - lag.SinceUnixMs >= replica.State.Settings.EffectiveDownAfterMs;

    /// <summary>Returns the advice for a lag that <see cref="HasLastedTooLong"/>.</summary>
    public static AdviceText AdviseIfTooLong(ulong shardId, ulong workerId) =>
        "if its index still rises, pause the writes until it has caught up, and give the workers a longer log. "
        + $"Otherwise give it {HangAdvice.Setting}, and " + StrandedAdvice.For(shardId, workerId);

    /// <summary>Returns the advice for the worst of some lags, as a clause.</summary>
    public static string Advise(IPlacementState state, IReadOnlyList<LagRecord> lags)
    {
        if (lags.Any(lag => LastsUnderWrites(state, lag)))
        {
            return "pause the writes until it has caught up: the log may move on faster than it installs snapshots. "
                + "To prevent this, give the workers a longer log: a CompactionOverhead of 10,000 or more. "
                + "See docs/appendices/worker-changes.md";
        }

        // By now a replica without an index would count as caught up, so this one reports an old index.
        if (lags.Any(lag => OutlastsIdleTime(state, lag)))
        {
            return $"check whether it has {HangAdvice.Setting}, and read its log, because it stays behind even "
                + "without writes. If it is installing a snapshot, wait; otherwise restart it with that setting. "
                + "Stop no other worker meanwhile";
        }

        const string WaitAdvice = "wait until it has caught up, and stop no other worker meanwhile";
        if (!lags.Any(lag => IsIdle(state, lag)))
        {
            return WaitAdvice;
        }

        var idleTime = Wording.FormatDuration(state.Settings.CatchUpIdleMs);
        return $"{WaitAdvice}. A restarted replica may report no progress until the next write; "
            + $"it then counts as caught up after {idleTime} without writes";
    }

    // Every target is behind at first, so only a lasting lag is reported.
    private static LagRecord? FindLagOfTarget(in Replica target)
    {
        var state = target.State;
        var tracksLags = CopyProof.HaveAllFullSnapshots(state, target.Shard);
        if (!tracksLags || target.Shard.Move is not { Phase: MovePhase.CatchingUp } move)
        {
            return null;
        }

        var applied = move.GetEvidence(target.WorkerId).AppliedIndex;
        var lag = new LagRecord(
            target.Shard.Id, applied, move.CatchUpGoal, move.PhaseSinceUnixMs, move.QuietSinceUnixMs);
        return LagTracking.IsFarBehind(applied, lag.GroupIndex) && LastsUnderWrites(state, lag) ? lag : null;
    }

    private static bool LastsUnderWrites(IPlacementState state, LagRecord lag) =>
        state.ClockUnixMs - lag.SinceUnixMs >= LastingAfterMs && !IsIdle(state, lag);

    private static bool OutlastsIdleTime(IPlacementState state, LagRecord lag) =>
        state.ClockUnixMs - lag.QuietSinceUnixMs >= state.Settings.CatchUpIdleMs + IdleAfterMs;

    private static bool IsIdle(IPlacementState state, LagRecord lag) =>
        state.ClockUnixMs - lag.QuietSinceUnixMs >= IdleAfterMs;
}
