using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>One part of a backup that is being uploaded for a restore. The parts are stored in order.</summary>
internal sealed record SnapshotRestorePart([property: JsonConverter(typeof(Base64BytesConverter))] ImmutableArray<byte> Data);
