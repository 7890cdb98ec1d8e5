using System.Globalization;
using System.Text.Json;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>Reads the environment variables that configure long runs.</summary>
internal static class RunSettings
{
    /// <summary>Returns a variable's numeric value, or the default if the variable is not set.</summary>
    public static int GetInt32(string variableName, int defaultValue) =>
        int.TryParse(Environment.GetEnvironmentVariable(variableName), CultureInfo.InvariantCulture, out var number) ? number : defaultValue;

    /// <summary>Appends a result as one line of JSON to the file in VECTRON_REPORT, if that is set.</summary>
    public static void AppendToReport<T>(T result)
    {
        if (Environment.GetEnvironmentVariable("VECTRON_REPORT") is { Length: > 0 } file)
        {
            File.AppendAllText(file, JsonSerializer.Serialize(result) + "\n");
        }
    }
}
