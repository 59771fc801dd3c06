#   installed.sed - a guide as it is installed: with the examples where they are then, without the chapter on building, and with no
#   link to what stays in the sources.
/^## Build it$/,/^## Start a node$/{/^## Start a node$/!d;}
/^<!-- Do not edit/,+1d
# A link's text may go on in the next line.
:join
/\[[^]]*$/{$!{N;bjoin;};}
# Make each link relative to docs/, and drop the folders of the installed guides.
s/\]\(\.\.\/(\.\.|man|redis|develop|operate|reference|internals|getting-started|install|benchmarks|comparison|README)/](\1/g
s/(\]\(|docs\/)(redis|develop|operate|reference)\//\1/g
# NEWS.md and SECURITY.md are in the top folder of the sources, and are installed beside the guides.
s/\]\(\.\.\/(NEWS|SECURITY)\.md/](\1.md/g
s/\]\((client|config|examples|tests|tools)\//](..\/\1\//g
s/\]\(docs\//](/g
# Two pages of the internals have released formats, and are installed. Those to which they link are not.
s/\]\(internals\/(backup-formats|gateway-protocol)/](\1/g
s/\]\((algorithms|disk-format)\.md/](internals\/\1.md/g
s/\]\(\.\.\/config\/(node\.cfg|three|five|prometheus)/](examples\/\1/g
s/(\]\(examples\/[a-z]+\/)README\.md/\1/g
s/\[([^]]*)\]\(man\/[^)]*\)/\1/g
s/\[([^]]*)\]\((\.\.|install|internals|benchmarks|comparison|README)[^)]*\)/\1 (in the sources)/g
s/(^|[^a-z/.])config\/(node\.cfg|three|five|prometheus)/\1{docdir}\/examples\/\2/g
s/(^|[^a-z/.])docs\/([a-z-]+\.md)/\1\2/g
