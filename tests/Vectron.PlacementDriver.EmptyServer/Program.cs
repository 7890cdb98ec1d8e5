using System.Globalization;
using Vectron.PlacementDriver.Benchmarks.References;

await EmptyCallServer.RunAsync(int.Parse(args[0], CultureInfo.InvariantCulture));
