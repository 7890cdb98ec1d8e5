using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>Why a damaged copy stays until an operator acts.</summary>
/// <param name="Reason">The explanation.</param>
/// <param name="IsMetByRequest">Whether <c>vectron-pd repair</c> is all that it takes.</param>
internal sealed record RepairNeed(CodedMessage Reason, bool IsMetByRequest);
