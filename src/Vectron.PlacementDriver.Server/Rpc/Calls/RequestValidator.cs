using System.Globalization;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Validates and converts the fields of one request, and collects all errors. Each error names the field, the value and
/// the limit. An invalid field is converted to a placeholder value, so that the remaining fields are still checked.
/// </summary>
internal sealed class RequestValidator
{
    private readonly List<string> errors = [];

    /// <summary>Records an error, unless it is null.</summary>
    public void AddError(string? error)
    {
        if (error is not null)
        {
            errors.Add(error);
        }
    }

    /// <summary>Throws INVALID_ARGUMENT if any field was invalid.</summary>
    public void EnsureValid()
    {
        if (errors.Count > 0)
        {
            throw RpcStatus.InvalidArgument(string.Join("; ", errors));
        }
    }

    /// <summary>Returns the command, or throws INVALID_ARGUMENT if the command or any field is invalid.</summary>
    public T EnsureValid<T>(T command)
        where T : Command
    {
        AddError(command.Validate());
        EnsureValid();
        return command;
    }

    /// <summary>Parses a worker id: a positive decimal number without a sign or leading zeros.</summary>
    public ulong ParseWorkerId(string text) => ParseId("worker_id", text);

    /// <summary>Parses a worker id that a request may leave out. Returns null if the text is empty.</summary>
    public ulong? ParseOptionalWorkerId(string text) => text.Length == 0 ? null : ParseWorkerId(text);

    /// <summary>Parses an id: a positive decimal number without a sign or leading zeros.</summary>
    public ulong ParseId(string field, string text)
    {
        AddError(WorkerRule.ValidateId(text, out var id, field));
        return id;
    }

    /// <summary>Rejects a wildcard address. The address format is validated later, by the command.</summary>
    public string RequireNonWildcard(string field, string address)
    {
        if (!HostPort.TryParse(address, out var parsed))
        {
            return address;
        }

        var hasHost = parsed.Host.Length > 0;
        if (hasHost && parsed.IsWildcard)
        {
            AddError($"{field} {QuotedText.Of(address)} is a wildcard, which clients cannot connect to");
        }

        return address;
    }

    /// <summary>Rejects a negative number.</summary>
    public long RequireNonNegative(string field, long value)
    {
        if (value < 0)
        {
            AddError(string.Create(CultureInfo.InvariantCulture, $"{field} {value} must not be negative"));
        }

        return value;
    }

    /// <summary>
    /// Converts a percentage to thousandths of a percent, 0 to 100,000. A busy worker may report more than 100 %,
    /// because it rounds up or adds up the usage of all its cores. Such values are capped, so that the heartbeat is not
    /// rejected.
    /// </summary>
    public int ToMilliPercent(string field, float percent)
    {
        var milliPercent = ToThousandths(field, percent, RequestBounds.MaxPercent);
        return (int)Math.Min(milliPercent, RequestBounds.HundredPercentInMilliPercent);
    }

    /// <summary>Converts a rate to thousandths.</summary>
    public long ToMilliRate(string field, float rate) => ToThousandths(field, rate, RequestBounds.MaxRate);

    /// <summary>Parses the distance function; empty means cosine.</summary>
    public Distance ParseDistance(string text)
    {
        if (!DistanceName.TryParse(text, out var distance))
        {
            AddError($"distance {QuotedText.Of(text)} must be {DistanceName.Allowed}");
            return StateMachine.Collections.Distance.Cosine;
        }

        return distance;
    }

    /// <summary>
    /// Parses the distance of an imported collection. Its workers rank "Cosine" and an empty name by the Euclidean
    /// distance, so a lenient reading would change their results.
    /// </summary>
    public Distance ParseExactDistance(string text)
    {
        if (!DistanceName.TryParse(text, out var distance) || DistanceName.Of(distance) != text)
        {
            AddError($"distance {QuotedText.Of(text)} must be {DistanceName.Allowed}, in lower case");
        }

        return distance;
    }

    private long ToThousandths(string field, float value, double max)
    {
        var thousandths = Math.Round(value * 1000.0, MidpointRounding.AwayFromZero);

        // The sign is checked after rounding, so a tiny negative value counts as zero. NaN fails this check.
        var isNonNegative = thousandths >= 0;
        if (isNonNegative && value <= max)
        {
            return (long)thousandths;
        }

        AddError(string.Create(CultureInfo.InvariantCulture, $"{field} {value} must be from 0 to {max}"));
        return 0;
    }
}
