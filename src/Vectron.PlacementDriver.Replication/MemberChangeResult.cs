namespace Vectron.PlacementDriver.Replication;

/// <summary>The result of a request to change the cluster's members.</summary>
/// <param name="Outcome">The machine-readable result.</param>
/// <param name="Message">Tells the operator what happened and what to do next.</param>
public sealed record MemberChangeResult(MemberChangeOutcome Outcome, string Message)
{
    /// <summary>The leader after the request, as far as the node that handled it knows; 0 for none.</summary>
    public ulong LeaderNodeId { get; init; }

    /// <summary>Whether the request is done because the cluster already was as it asks.</summary>
    public bool IsUnchanged { get; init; }
}
