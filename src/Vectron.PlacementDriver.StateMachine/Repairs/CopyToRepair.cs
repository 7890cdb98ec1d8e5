using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Repairs;

/// <summary>A copy that an operator wants to have replaced.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="WorkerId">The worker that holds the copy.</param>
/// <param name="Epoch">The shard's epoch during the operator's scrub.</param>
/// <param name="AcceptsLoss">Whether the operator gives up what only this copy holds.</param>
[method: JsonConstructor]
public readonly record struct CopyToRepair(ulong ShardId, ulong WorkerId, ulong Epoch, bool AcceptsLoss)
{
    /// <summary>The <see cref="Copies.CopyFinding.AtRiskPerMille"/> that the operator saw; null for none.</summary>
    public int? AtRiskPerMille { get; init; }

    /// <inheritdoc cref="CopyRepair.OnlyAcceptsLoss"/>
    public bool? OnlyAcceptsLoss { get; init; }
}
