/* One segment, because the file is mapped without a loader. C libraries look the symbols up with this version. */
PHDRS { all PT_LOAD FLAGS(5) FILEHDR PHDRS; dynamic PT_DYNAMIC FLAGS(4); }
SECTIONS {
  . = SIZEOF_HEADERS;
  .hash : { *(.hash) } :all
  .dynamic : { *(.dynamic) } :all :dynamic
  .text : { *(.text*) } :all
}
VERSION { LINUX_2.6 { global: __vdso_*; local: *; }; }
