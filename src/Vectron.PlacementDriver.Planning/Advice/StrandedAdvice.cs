using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Advice;

/// <summary>
/// Says what to do about replicas that run, but have not served for as long as a dead one is awaited.
/// </summary>
internal static class StrandedAdvice
{
    /// <summary>The steps, from the least harmful to the most, with one replica as their example.</summary>
    public static AdviceText For(ulong shardId, ulong workerId) => InvariantText.Of(
        $"check that worker {workerId} and the others reach each other at their raft ports. Then restart worker ")
        + InvariantText.Of($"{workerId}, unless its processor is still busy with opening or installing its shards. ")
        + "Last, run "
        + ShellCommand.Template(InvariantText.Of($"moves start {shardId} --from {workerId} --to WORKER"))
        + " for each of these shards, or drain that worker. The driver replaces nothing unasked, "
        + "because a whole zone's network may be down";
}
