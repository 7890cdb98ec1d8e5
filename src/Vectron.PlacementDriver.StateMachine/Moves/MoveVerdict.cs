using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>The decision about a move that is overdue or can no longer succeed.</summary>
/// <param name="Action">What to do.</param>
/// <param name="Reason">
/// The reason in one sentence; null for <see cref="MoveAction.Wait"/> and <see cref="MoveAction.Retry"/>.
/// </param>
/// <param name="DeadWorkerId">
/// The worker whose dead replica a rollback or <see cref="MoveAction.RemoveInstead"/> removes; otherwise 0.
/// </param>
public readonly record struct MoveVerdict(MoveAction Action, CodedMessage? Reason = null, ulong DeadWorkerId = 0);
