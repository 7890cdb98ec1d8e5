using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>What a worker's last heartbeat has shown about its replicas of a split or merge.</summary>
/// <param name="WorkerId">The worker.</param>
/// <param name="HasCaughtUp">Whether they had all reached the goals of the heartbeat before.</param>
/// <param name="Goals">The highest index of each origin, and then of each successor, at that moment.</param>
public sealed record WorkerPace(ulong WorkerId, bool HasCaughtUp, ImmutableArray<ulong> Goals);
