using System.Buffers;
using System.Text;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>A log entry of a history. It is parsed once, however many tests and feature levels replay it.</summary>
internal sealed class RecordedEntry(byte[] json)
{
    /// <summary>The parsed entry.</summary>
    /// <exception cref="UnreadableStateException">This build cannot read the entry.</exception>
    public CommandBatch Batch => field ??= CommandBatchCodec.Read(new ReadOnlySequence<byte>(json));

    public bool Contains(ReadOnlySpan<byte> text) => json.AsSpan().IndexOf(text) >= 0;

    public override string ToString() => Encoding.UTF8.GetString(json);
}
