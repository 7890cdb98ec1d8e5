namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>A rule that every answer of a driver must obey. Each run needs its own instance.</summary>
internal interface IContractCheck
{
    /// <summary>The check's short name, as shown in reports.</summary>
    string Name { get; }

    /// <summary>The rule as a sentence, for reports.</summary>
    string Sentence { get; }

    /// <summary>
    /// Returns the violations in an answer. The result is empty if the answer is correct or the rule does not apply.
    /// </summary>
    /// <param name="exchange">The call and its answer.</param>
    /// <param name="cluster">What was known before this answer.</param>
    IEnumerable<string> Examine(Exchange exchange, ObservedCluster cluster);
}
