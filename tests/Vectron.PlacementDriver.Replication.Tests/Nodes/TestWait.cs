using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>Polls until a condition holds. The timeout is generous and only matters when a test fails.</summary>
internal static class TestWait
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    public static Task UntilAsync(
        Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string conditionText = "") =>
        Eventually.TrueAsync(condition, conditionText);
}
