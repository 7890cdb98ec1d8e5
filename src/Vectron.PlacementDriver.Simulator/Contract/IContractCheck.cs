namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>A rule that every response from a driver must satisfy. Each run needs its own instance.</summary>
internal interface IContractCheck
{
    /// <summary>The check's short name, as shown in reports.</summary>
    string Name { get; }

    /// <summary>A description of the rule, for reports.</summary>
    string Rule { get; }

    /// <summary>
    /// Checks a response and describes each breach of the rule. The result is empty if the response is correct or the
    /// rule does not apply.
    /// </summary>
    /// <param name="exchange">The call and its response.</param>
    /// <param name="cluster">What was known about the cluster before this response.</param>
    IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster);
}
