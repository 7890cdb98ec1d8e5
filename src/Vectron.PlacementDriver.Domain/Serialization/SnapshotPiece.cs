using System.Buffers;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// Consecutive lines of a snapshot. Parsing is the slowest part of reading a snapshot, so a caller may parse several
/// pieces at once.
/// </summary>
public sealed class SnapshotPiece
{
    // Small enough that the buffer stays off the large object heap, even with one more line.
    private const int TargetSizeBytes = 64 * 1024;

    private readonly ArrayBufferWriter<byte> bytes = new(TargetSizeBytes + (8 * 1024));
    private readonly List<int> ends = [];
    private readonly List<SnapshotLine> lines = [];
    private readonly ShardLineReader shardReader = new();
    private readonly bool isShort;
    private long linesBefore;
    private long bytesBefore;

    /// <summary>Creates an empty piece.</summary>
    /// <param name="isShort">
    /// Whether members that still have their initial value are omitted, see <see cref="FeatureLevels.ShortSnapshots"/>.
    /// </param>
    internal SnapshotPiece(bool isShort) => this.isShort = isShort;

    /// <summary>The JSON metadata for reading lines. A member that is missing from a line keeps its initial value.</summary>
    internal static JsonTypeInfo<SnapshotLine> LineType { get; } = CreateLineType();

    /// <summary>The parsed lines, up to the first damaged line.</summary>
    internal IReadOnlyList<SnapshotLine> Lines => lines;

    /// <summary>The error in the line after <see cref="Lines"/>; null if there is no error.</summary>
    internal UnreadableStateException? Damage { get; set; }

    internal bool IsEmpty => ends.Count == 0 && Damage is null;

    internal bool IsFull => bytes.WrittenCount >= TargetSizeBytes;

    /// <summary>Parses the lines. Errors are stored, and thrown later when the pieces are combined.</summary>
    public SnapshotPiece Parse()
    {
        try
        {
            lines.Capacity = ends.Count;
            for (var i = 0; i < ends.Count; i++)
            {
                lines.Add(ParseLine(i));
            }
        }
        catch (UnreadableStateException damage)
        {
            Damage = damage;
        }

        return this;
    }

    /// <summary>Empties the piece, so that its memory can be used again.</summary>
    internal void Begin(long afterLines, long afterBytes)
    {
        (linesBefore, bytesBefore) = (afterLines, afterBytes);
        bytes.ResetWrittenCount();
        ends.Clear();
        lines.Clear();
    }

    internal void Add(ReadOnlySpan<byte> line)
    {
        bytes.Write(line);
        ends.Add(bytes.WrittenCount);
    }

    /// <summary>The bytes of the first <paramref name="count"/> lines.</summary>
    internal ReadOnlySpan<byte> BytesOfFirstLines(int count) => bytes.WrittenSpan[..StartOf(count)];

    /// <summary>The number of a line in the snapshot, from 1.</summary>
    internal long NumberOf(int line) => linesBefore + line + 1;

    internal UnreadableStateException CreateDamageError(int line, string problem, Exception? cause = null) =>
        new($"snapshot: line {NumberOf(line)} (byte {bytesBefore + StartOf(line)}) is damaged: {problem}", cause);

    private SnapshotLine ParseLine(int line)
    {
        if (isShort && shardReader.TryRead(BytesOf(line)) is { } shard)
        {
            return new SnapshotLine { Shard = shard };
        }

        try
        {
            var parsed = JsonSerializer.Deserialize(BytesOf(line), LineType) ?? throw CreateDamageError(line, "it is null");
            return parsed.Shard is null ? parsed : parsed with { Shard = shardReader.Share(parsed.Shard) };
        }
        catch (JsonException damage)
        {
            throw CreateDamageError(line, $"at byte {damage.BytePositionInLine ?? 0} of the line, path '{damage.Path}': {damage.Message}", damage);
        }
        catch (InvalidOperationException damage)
        {
            // The parser throws this exception, instead of JsonException, for an unpaired surrogate in a name.
            throw CreateDamageError(line, damage.Message, damage);
        }
    }

    private static JsonTypeInfo<SnapshotLine> CreateLineType()
    {
        var options = new JsonSerializerOptions(DomainJson.Default.Options)
        {
            TypeInfoResolver = DomainJson.Default.WithAddedModifier(KeepInitialValues),
        };
        return (JsonTypeInfo<SnapshotLine>)options.GetTypeInfo(typeof(SnapshotLine));
    }

    // Generated code assigns every "init" property, so a member that is left out would become null or zero. This
    // modifier sets only the members that are present. The reflection works with Native AOT, because the generated code
    // references each constructor and property.
    private static void KeepInitialValues(JsonTypeInfo type)
    {
        if (type.ConstructorAttributeProvider is not ConstructorInfo constructor || constructor.GetParameters().Length > 0)
        {
            return;
        }

        type.CreateObject = ConstructorInvoker.Create(constructor).Invoke;
        foreach (var property in type.Properties)
        {
            if (property is { Set: not null, AttributeProvider: PropertyInfo { SetMethod: { } method } })
            {
                var setter = MethodInvoker.Create(method);
                property.Set = (target, value) => setter.Invoke(target, value);
            }
        }
    }

    private int StartOf(int line) => line == 0 ? 0 : ends[line - 1];

    private ReadOnlySpan<byte> BytesOf(int line) => bytes.WrittenSpan[StartOf(line)..ends[line]];
}
