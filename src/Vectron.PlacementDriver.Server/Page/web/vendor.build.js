// Writes the libraries' code, styles and licences to wwwroot/vendor.*.
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { buildSync } from "esbuild";

const { metafile } = buildSync({
  entryPoints: ["vendor.entry.js"],
  outfile: "wwwroot/vendor.js",
  bundle: true,
  format: "esm",
  target: "es2022",
  minify: true,
  legalComments: "none",
  metafile: true,
});
copyFileSync("node_modules/uplot/dist/uPlot.min.css", "wwwroot/vendor.css");

// The bundle's inputs also include the packages that the libraries depend on.
const packageFolder = /.*node_modules\/(?:@[^/]+\/)?[^/]+/;
const folders = new Set(Object.keys(metafile.inputs).flatMap(path => path.match(packageFolder) ?? []));
const licences = [...folders].sort().map(folder => {
  const { name, version, license } = JSON.parse(readFileSync(`${folder}/package.json`, "utf8"));
  const text = readFileSync(`${folder}/LICENSE`, "utf8").replaceAll("\r\n", "\n").trimEnd();
  return `${name} ${version}, ${license}\n\n${text}\n`;
});
writeFileSync("wwwroot/vendor.licenses.txt", licences.join(`\n${"-".repeat(40)}\n\n`));
