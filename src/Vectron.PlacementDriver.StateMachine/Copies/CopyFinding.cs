using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>What a scrub concluded about one copy.</summary>
/// <param name="WorkerId">The worker that holds the copy; may be search-only.</param>
/// <param name="Verdict">
/// What is wrong with the copy. Any verdict but <see cref="CopyVerdict.None"/> marks the copy.
/// </param>
/// <param name="HeldPercent">The share of the sample that the copy had right, from 0 to 100, rounded down.</param>
/// <param name="VectorId">A vector that the verdict rests on; null for none.</param>
[method: JsonConstructor]
public readonly record struct CopyFinding(ulong WorkerId, CopyVerdict Verdict, int HeldPercent, string? VectorId = null)
{
    /// <summary>True if the copy had the right value of every sampled vector that it held; otherwise null.</summary>
    public bool? OnlyLacks { get; init; }

    /// <summary>How much of the sample the copy holds in a version that another lacks; null for nothing.</summary>
    public int? AtRiskPerMille { get; init; }

    /// <summary>Returns the finding with what a repair would lose.</summary>
    public CopyFinding WithRisk(bool onlyLacks, int atRiskPerMille) =>
        this with { OnlyLacks = onlyLacks ? true : null, AtRiskPerMille = atRiskPerMille == 0 ? null : atRiskPerMille };
}
