using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Commands;

/// <summary>A command that is proposed to the log.</summary>
/// <param name="Id">
/// The proposal's id. The proposing node chooses it, and uses it to return the outcome to the right caller.
/// </param>
/// <param name="Command">The command to apply.</param>
/// <param name="Key">The idempotency key of a caller that may retry; null for none.</param>
public sealed record Proposal(Guid Id, Command Command, IdempotencyKey? Key = null)
{
    /// <summary>
    /// Who asked for the command, at most <see cref="Validation.TextRule.MaxBytes"/> bytes. The history entries of the
    /// command name this caller. Null for the driver's own commands, and unless <see cref="MayNameCaller"/>.
    /// </summary>
    public string? By { get; init; }

    /// <summary>Whether the cluster's feature level allows <see cref="By"/>.</summary>
    public static bool MayNameCaller(IPlacementState state) => state.FeatureLevel >= Level12.HistoryActors;

    /// <summary>The lowest feature level whose nodes can read the proposal.</summary>
    internal int GetRequiredFeatureLevel() =>
        Math.Max(Command.GetRequiredFeatureLevel(), By is null ? FeatureLevels.First : Level12.HistoryActors);
}
