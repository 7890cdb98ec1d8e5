using System.Collections.Immutable;
using System.Text.Json;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>The contents of a <see cref="KeyValueState"/>, captured for a snapshot.</summary>
internal sealed class CapturedValues(ImmutableSortedDictionary<string, string> values, Func<Task>? beforeWrite) : ICapturedState
{
    public void WriteTo(Stream stream)
    {
        beforeWrite?.Invoke().GetAwaiter().GetResult();
        JsonSerializer.Serialize(stream, values);
    }
}
