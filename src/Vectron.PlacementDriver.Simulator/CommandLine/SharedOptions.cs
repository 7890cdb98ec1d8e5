using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.CommandLine;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>Options that several commands share.</summary>
internal static class SharedOptions
{
    /// <summary>The value of --output that asks for one JSON object.</summary>
    public const string JsonOutput = "json";

    public static Option<string> CreateAddressOption() => new("--address", "-a")
    {
        Description = "The driver's gRPC addresses, host:port, separated by commas",
        DefaultValueFactory = _ => "localhost:6001",
    };

    public static Option<string> CreateOutputOption()
    {
        var option = new Option<string>("--output", "-o")
        {
            Description = "The output format of the summary",
            DefaultValueFactory = _ => "text",
        };
        option.AcceptOnlyFromAmong("text", JsonOutput);
        return option;
    }

    public static Option<int> CreateIntegerOption(string name, string description, int defaultValue, int min, int max)
    {
        var option = new Option<int>(name) { Description = description, DefaultValueFactory = _ => defaultValue };
        option.Validators.Add(result =>
        {
            var hasTypedValue = result.Tokens.Count > 0;
            if (!hasTypedValue)
            {
                return;
            }

            var text = result.Tokens[0].Value;
            var isNumber = int.TryParse(text, out var value);
            if (!isNumber || value < min || value > max)
            {
                result.AddError($"{name} is '{text}', must be {min} to {max}");
            }
        });
        return option;
    }

    public static Option<string> CreateDurationOption(string name, string description, string defaultValue)
    {
        var option = new Option<string>(name) { Description = description, DefaultValueFactory = _ => defaultValue };
        option.Validators.Add(result => Durations.Validate(name, result));
        return option;
    }

    /// <summary>Reads an option from <see cref="CreateDurationOption"/>, which always has a valid value.</summary>
    public static TimeSpan GetDuration(ParseResult parsed, Option<string> option) =>
        Durations.Parse(parsed.GetValue(option))!.Value;

    /// <summary>Splits a comma-separated list and trims its elements.</summary>
    public static ImmutableArray<string> SplitList(string? list)
    {
        if (list is null)
        {
            return [];
        }

        return [.. list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)];
    }

    /// <summary>Validates a list of addresses. Returns the error message, or null if the list is valid.</summary>
    public static string? ValidateAddresses(ImmutableArray<string> addresses)
    {
        try
        {
            PlacementDriverClientOptions.Validate(new PlacementDriverClientOptions { Addresses = addresses });
            return null;
        }
        catch (ArgumentException failure)
        {
            // Remove the parameter's name, which means nothing to the user.
            return failure.Message.Replace($" (Parameter '{failure.ParamName}')", "", StringComparison.Ordinal);
        }
    }

    /// <summary>Prints a usage error.</summary>
    /// <returns>The exit code for usage errors.</returns>
    public static int ReportUsageError(string problem)
    {
        Console.Error.WriteLine($"vectron-simulator: {problem}");
        return SimulatorExitCode.UsageError;
    }
}
