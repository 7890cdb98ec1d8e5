using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>
/// Reads the fields of one JSON object. A field that is missing or has the wrong type is recorded as a problem and read as its default.
/// </summary>
internal readonly struct JsonFieldReader(JsonElement element, string path, ImmutableArray<string>.Builder problems)
{
    public JsonFieldReader ReadObject(string name) =>
        new(FindFieldOfKind(name, JsonValueKind.Object) ?? default, $"{path}.{name}", problems);

    public string ReadString(string name) => FindFieldOfKind(name, JsonValueKind.String)?.GetString() ?? "";

    public ulong ReadNumber(string name) =>
        FindFieldOfKind(name, JsonValueKind.Number) is { } value ? ParseNumber(value, name) : 0;

    /// <summary>Whether an optional field exists.</summary>
    public bool HasField(string name) => FindField(name) is not null;

    public bool ReadBoolean(string name)
    {
        var value = FindField(name);
        if (value?.ValueKind is JsonValueKind.True or JsonValueKind.False)
        {
            return value.Value.GetBoolean();
        }

        AddProblem(name, value, "a boolean");
        return false;
    }

    public ImmutableArray<ulong>? ReadNumbersOrNull(string name)
    {
        var value = FindField(name);
        if (value?.ValueKind == JsonValueKind.Null)
        {
            return null;
        }

        if (value?.ValueKind != JsonValueKind.Array)
        {
            AddProblem(name, value, "an array of numbers");
            return null;
        }

        var numbers = ImmutableArray.CreateBuilder<ulong>();
        foreach (var item in value.Value.EnumerateArray())
        {
            numbers.Add(ParseNumber(item, name));
        }

        return numbers.ToImmutable();
    }

    public ImmutableSortedDictionary<ulong, string> ReadAddressesById(string name)
    {
        var addresses = ImmutableSortedDictionary.CreateBuilder<ulong, string>();
        if (FindFieldOfKind(name, JsonValueKind.Object) is not { } members)
        {
            return addresses.ToImmutable();
        }

        foreach (var member in members.EnumerateObject())
        {
            if (!ulong.TryParse(member.Name, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
                || member.Value.ValueKind != JsonValueKind.String)
            {
                problems.Add(
                    $"{path}.{name} maps '{member.Name}' to {member.Value.GetRawText()}, but must map worker ids to addresses");
            }
            else if (!addresses.TryAdd(id, member.Value.GetString()!))
            {
                problems.Add($"{path}.{name} has {member.Name} twice");
            }
        }

        return addresses.ToImmutable();
    }

    private JsonElement? FindFieldOfKind(string name, JsonValueKind kind)
    {
        var value = FindField(name);
        if (value?.ValueKind == kind)
        {
            return value;
        }

        AddProblem(name, value, $"a JSON {kind}");
        return null;
    }

    private JsonElement? FindField(string name) =>
        element.ValueKind == JsonValueKind.Object && element.TryGetProperty(name, out var value) ? value : null;

    private ulong ParseNumber(JsonElement value, string name)
    {
        if (value.ValueKind == JsonValueKind.Number && value.TryGetUInt64(out var number))
        {
            return number;
        }

        problems.Add($"{path}.{name} holds {value.GetRawText()}, which is not an unsigned 64-bit integer without quotes");
        return 0;
    }

    private void AddProblem(string name, JsonElement? value, string expected) =>
        problems.Add(value is { } actual
            ? $"{path}.{name} is {actual.GetRawText()}, not {expected}"
            : $"{path}.{name} is missing");
}
