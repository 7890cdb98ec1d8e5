using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>
/// Reads the fields of one JSON object. A field that is missing or has the wrong type is recorded as a problem and read as its default.
/// </summary>
internal readonly struct JsonFieldReader(JsonElement element, string path, ImmutableArray<string>.Builder problems)
{
    public JsonFieldReader ReadObject(string name)
    {
        // Without the object, the new reader gets an undefined element, and reports each of its fields as missing.
        var child = ReadField(name, JsonValueKind.Object).GetValueOrDefault();
        return new JsonFieldReader(child, $"{path}.{name}", problems);
    }

    public string ReadString(string name) => ReadField(name, JsonValueKind.String)?.GetString() ?? "";

    public ulong ReadNumber(string name) =>
        ReadField(name, JsonValueKind.Number) is { } value ? ParseNumber(value, name) : 0;

    public bool ReadBoolean(string name)
    {
        var value = FindField(name);
        if (value is { ValueKind: JsonValueKind.True or JsonValueKind.False } boolean)
        {
            return boolean.GetBoolean();
        }

        AddProblem(name, value, "a boolean");
        return false;
    }

    /// <summary>Reads an array of numbers. A JSON null counts as an empty array.</summary>
    public ImmutableArray<ulong> ReadNumbers(string name)
    {
        var value = FindField(name);
        if (value is { ValueKind: JsonValueKind.Null })
        {
            return [];
        }

        if (value is not { ValueKind: JsonValueKind.Array } array)
        {
            AddProblem(name, value, "an array of numbers");
            return [];
        }

        var numbers = ImmutableArray.CreateBuilder<ulong>();
        foreach (var item in array.EnumerateArray())
        {
            numbers.Add(ParseNumber(item, name));
        }

        return numbers.ToImmutable();
    }

    public ulong? ReadOptionalNumber(string name) => HasField(name) ? ReadNumber(name) : null;

    public bool ReadOptionalBoolean(string name) => HasField(name) && ReadBoolean(name);

    public ImmutableArray<ulong> ReadOptionalNumbers(string name) => HasField(name) ? ReadNumbers(name) : [];

    public ImmutableSortedDictionary<ulong, string> ReadAddressesById(string name)
    {
        var addresses = ImmutableSortedDictionary.CreateBuilder<ulong, string>();
        if (ReadField(name, JsonValueKind.Object) is not { } members)
        {
            return addresses.ToImmutable();
        }

        foreach (var member in members.EnumerateObject())
        {
            var isNameAnId = ulong.TryParse(member.Name, NumberStyles.None, CultureInfo.InvariantCulture, out var id);
            if (!isNameAnId || member.Value.ValueKind != JsonValueKind.String)
            {
                var actual = member.Value.GetRawText();
                problems.Add($"{path}.{name} maps '{member.Name}' to {actual}, but must map worker ids to addresses");
                continue;
            }

            var isNewId = addresses.TryAdd(id, member.Value.GetString()!);
            if (!isNewId)
            {
                problems.Add($"{path}.{name} has {member.Name} twice");
            }
        }

        return addresses.ToImmutable();
    }

    private JsonElement? ReadField(string name, JsonValueKind kind)
    {
        var value = FindField(name);
        if (value is { } found && found.ValueKind == kind)
        {
            return value;
        }

        AddProblem(name, value, $"a JSON {kind}");
        return null;
    }

    private bool HasField(string name) => FindField(name) is not null;

    private JsonElement? FindField(string name)
    {
        if (element.ValueKind != JsonValueKind.Object)
        {
            return null;
        }

        return element.TryGetProperty(name, out var value) ? value : null;
    }

    private ulong ParseNumber(JsonElement value, string name)
    {
        if (value.ValueKind == JsonValueKind.Number && value.TryGetUInt64(out var number))
        {
            return number;
        }

        problems.Add($"{path}.{name} holds {value.GetRawText()}, which is not an unsigned 64-bit integer without quotes");
        return 0;
    }

    private void AddProblem(string name, JsonElement? value, string expected)
    {
        if (value is { } actual)
        {
            problems.Add($"{path}.{name} is {actual.GetRawText()}, not {expected}");
        }
        else
        {
            problems.Add($"{path}.{name} is missing");
        }
    }
}
