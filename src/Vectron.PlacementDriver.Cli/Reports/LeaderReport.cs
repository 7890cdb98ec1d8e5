namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The output of <c>leader</c>. Its message is the address too.</summary>
/// <param name="LeaderAddress">The leader's gRPC address.</param>
internal sealed record LeaderReport(string LeaderAddress) : MessageReport(LeaderAddress);
