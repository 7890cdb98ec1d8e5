using Vectron.PlacementDriver.Testing.History;

namespace Vectron.PlacementDriver.Cluster.Tests.History;

/// <summary>Builds the operations of short test histories. Times are small integers.</summary>
internal static class TestOperations
{
    private static int lastId;

    public static Operation Ok(long begin, long end, string call, string argument, string response, int client = 1) =>
        new(++lastId, client, "test-key", call, argument, response, begin, end, Outcome.Ok);

    public static Operation Unknown(long begin, string call, string argument, int client = 1) =>
        new(++lastId, client, "test-key", call, argument, string.Empty, begin, Operation.Never, Outcome.Unknown);

    public static Operation Failed(long begin, long end, string call, string argument) =>
        new(++lastId, 1, "test-key", call, argument, string.Empty, begin, end, Outcome.Failed);

    /// <summary>Sets the write's idempotency key.</summary>
    public static Operation WithKey(this Operation operation, string key) => operation with { IdempotencyKey = key };

    /// <summary>Sets the write's position in the log.</summary>
    public static Operation WithLogPosition(this Operation operation, long position) => operation with { LogPosition = position };
}
